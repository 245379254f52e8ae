import assert from 'node:assert/strict'
import { Pull, Push } from '../../src/index.ts'
import { addonOrigin } from '../../src/raw/library/addon.ts'
import { type Outcome, type RunOptions, runChild, runCode } from '../helpers/child.ts'
import {
  idleSituations,
  lingeringSituations,
  MESSAGE_COUNT,
  waitingSituations,
} from '../helpers/children/sockets-situations.ts'
import { hasSignals } from '../helpers/system.ts'
import { EVENT_LOOPS } from '../helpers/tools.ts'
import { closeAll, open, upTo } from './ends.ts'

const PLACES = [
  'the main thread',
  'a worker',
  'a terminated worker',
  'a worker that exits',
  'a worker of a main thread without sockets',
]
const boom = /^\S+sockets-exit\.js:\d+\n.*\n.*\^\n\nError: boom\n(?: {4}at .*\n)+\nNode\.js .*\n$/

/** A way to end the process, and the expected outcome. */
interface Ending {
  name: string
  signal?: true
  listener?: true
  code: number | null
  stdout: string
  stderr: RegExp
}

const natural: Ending = { name: 'a natural end', code: 0, stdout: 'ready\n', stderr: /^$/ }
const exit: Ending = { name: 'process.exit', code: 7, stdout: 'ready\n', stderr: /^$/ }
const exception: Ending = { name: 'an uncaught exception', code: 1, stdout: 'ready\n', stderr: boom }
const signalEnding: Ending = { name: 'a signal', signal: true, code: null, stdout: 'ready\n', stderr: /^$/ }
const handledSignalEnding: Ending = {
  name: 'a signal',
  signal: true,
  listener: true,
  code: 5,
  stdout: 'ready\nlistener\n',
  stderr: /^$/,
}

const env: { PEER?: string; SOURCE?: string } = {}

/**
 * Eight concurrent processes, most with two or three threads, have taken 57 s each on two cores shared with
 * two dozen others.
 */
const DEADLINE_MS = 110_000

async function run(
  backend: string,
  situation: string,
  ending: Ending,
  place: string,
  options: RunOptions = {},
) {
  return runChild('test/helpers/children/sockets-exit.ts', {
    args: [situation, ending.name, place],
    env: { ...env, CZMQ_EVENT_LOOP: backend, ...(ending.listener && { LISTENER: '1' }) },
    deadline: DEADLINE_MS,
    onOutput: (stdout, child) => {
      if (ending.signal && stdout === 'ready\n') child.kill('SIGINT')
    },
    ...options,
  })
}

function assertEnds(outcome: Outcome, ending: Ending, what: string): void {
  const { code, signal, stdout, stderr } = outcome
  const expected = {
    code: ending.code,
    signal: ending.code === null ? 'SIGINT' : null,
    stdout: ending.stdout,
  }
  assert.deepEqual({ code, signal, stdout }, expected, `${what}, ${ending.name}: ${stderr}`)
  assert.match(stderr, ending.stderr, what)
}

/** Returns whether the worker has exited before the process exits. */
function hasWorkerEnded(place: string): boolean {
  return place === 'a terminated worker' || place === 'a worker that exits'
}

/** Returns the endings to test if no call is pending. */
function endingsOf(place: string): Ending[] {
  if (place === 'the main thread') return [natural, exit, exception]
  return place === 'a worker' ? [natural, exit] : [natural]
}

/** Returns the endings to test if a call is pending. */
function interruptionsOf(place: string): Ending[] {
  if (place === 'the main thread')
    return [exit, exception, ...(hasSignals ? [signalEnding, handledSignalEnding] : [])]
  return hasWorkerEnded(place) ? [natural] : [exit]
}

/**
 * Returns whether exit waits for the messages. Without the addon, only the worker itself can wait for its
 * private context.
 */
function isWaitedFor(name: string, place: string): boolean {
  if (addonOrigin() !== null) return true
  if (place === 'a worker of a main thread without sockets') return false
  const isOwn = name === 'messages of a context of its own'
  return !isOwn || place === 'the main thread' || place === 'a worker that exits'
}

function cases(endings: (place: string) => Ending[]): { place: string; ending: Ending }[] {
  return PLACES.flatMap((place) => endings(place).map((ending) => ({ place, ending })))
}

async function assertCanBeForced(backend: string, name: string): Promise<void> {
  await Promise.all(
    cases(interruptionsOf).map(async ({ place, ending }) =>
      assertEnds(await run(backend, name, ending, place), ending, `${name}, ${place}`),
    ),
  )
}

/**
 * Asserts that exit takes less than half a second, after which czmq would warn. A busy machine can delay any
 * single run, so the fastest of several counts. Each of them must end correctly.
 */
async function assertEndsPromptly(
  backend: string,
  name: string,
  ending: Ending,
  place: string,
): Promise<void> {
  for (const _ of upTo(5)) {
    const outcome = await run(backend, name, ending, place)
    const stderr = outcome.stderr.replace(/^czmq: waiting for queued messages .*\n/m, '')
    assertEnds({ ...outcome, stderr }, ending, `${name}, ${place}`)
    if (stderr === outcome.stderr) return
  }
  assert.fail(`${name}, ${place}, ${ending.name}: exit was slow in every run`)
}

/** Repeats an asynchronous step until the signal is aborted. */
async function repeatUntilAborted(signal: AbortSignal, step: () => Promise<unknown>): Promise<void> {
  while (!signal.aborted) await step().catch(() => undefined)
}

for (const backend of EVENT_LOOPS) {
  describe(`process exit with asynchronous sockets (${backend})`, function () {
    this.timeout(Math.max(this.timeout(), 180_000))
    let peer: Pull
    let source: Push

    beforeEach(async () => {
      peer = open(new Pull({ receiveTimeout: 30_000, receiveHighWaterMark: 0 }))
      source = open(new Push({ linger: 0 }))
      env.PEER = await peer.bind('tcp://127.0.0.1:*')
      env.SOURCE = await source.bind('tcp://127.0.0.1:*')
    })

    afterEach(closeAll)

    for (const name of Object.keys(idleSituations)) {
      it(`is not delayed by ${name}`, () =>
        Promise.all(
          cases(endingsOf).map(({ place, ending }) => assertEndsPromptly(backend, name, ending, place)),
        ))
    }

    for (const name of Object.keys(lingeringSituations)) {
      it(`waits for ${name}`, async () => {
        for (const { place, ending } of cases(endingsOf)) {
          if (!isWaitedFor(name, place)) continue
          assertEnds(await run(backend, name, ending, place), ending, `${name}, ${place}`)
          for (const index of upTo(MESSAGE_COUNT)) {
            const [frame] = await peer.receive().catch(() => [])
            assert.equal(String(frame), String(index), `${place}, ${ending.name}`)
          }
        }
      })
    }

    for (const name of Object.keys(waitingSituations)) {
      it(`can be forced despite ${name}`, async () => {
        const controller = new AbortController()
        const flood = repeatUntilAborted(controller.signal, () =>
          source.send('flood', { signal: controller.signal }),
        )
        const sink = repeatUntilAborted(controller.signal, () =>
          peer.receive({ signal: controller.signal, timeout: -1 }),
        )
        try {
          await assertCanBeForced(backend, name)
        } finally {
          controller.abort()
          await Promise.all([flood, sink])
        }
      })

      it(`is prevented by ${name}`, async () => {
        const { signal, stdout } = await run(backend, name, natural, 'the main thread', {
          onOutput: (_, child) => setTimeout(() => child.kill('SIGKILL'), 700),
        })
        assert.deepEqual([signal, stdout], ['SIGKILL', 'ready\n'])
      })
    }

    it('warns about lingering messages after half a second, and keeps waiting', async () => {
      let warned = ''
      const outcome = await run(backend, 'a message that lingers for ever', natural, 'the main thread', {
        onOutput: (_, child) => {
          child.stderr?.on('data', (text: string) => {
            warned += text
            setTimeout(() => child.kill('SIGKILL'), 300)
          })
        },
      })
      assert.equal(outcome.signal, 'SIGKILL')
      assert.match(warned, /^czmq: waiting for queued messages to be delivered\. .*\n$/)
    })

    for (const [end, signal] of [
      ['process.exit(3)', backend === 'addon' ? 'SIGTERM' : 'SIGINT'],
      ['push.close()', 'SIGHUP'],
    ] as const) {
      it(`is forced by ${signal} while messages linger after ${end}, even with a signal listener`, async () => {
        const code = `import { Push } from '$src/index.ts'
          process.on('${signal}', () => process.exit(0))
          // After a failure, the default linger would end the wait by itself
          const push = new Push({ linger: -1 })
          push.connect(process.env.CZMQ_TEST_ABSENT ?? '')
          await push.send('for nobody')
          ${end}`
        const outcome = await runCode(code, {
          env: { CZMQ_EVENT_LOOP: backend },
          onStart: (child) => child.stderr?.once('data', () => child.kill(signal)),
        })
        assert.equal(outcome.signal, signal)
      })
    }

    it("leaves sockets open for the program's exit listeners", async () => {
      const outcome = await run(backend, 'a socket made while the process ends', natural, 'the main thread')
      assertEnds(outcome, { ...natural, stdout: 'ready\nfalse false\n' }, 'late')
    })
  })
}
