import assert from 'node:assert/strict'
import { C, type Handle, zctx, zsocket, zstr } from '../../../src/index.ts'
import { type Outcome, runChild, runCode } from '../../helpers/child.ts'
import { situations } from '../../helpers/children/exit-situations.ts'
import { ABSENT_PEER_LINE } from '../../helpers/losses.ts'
import { hasSignals } from '../../helpers/system.ts'

type Zsocket = Handle<'zsocket'>

const PULL = 7

/** A way to end the process, and the expected outcome. */
interface Ending {
  name: string
  signal?: 'SIGINT' | 'SIGTERM'
  listener?: true
  expected: { code: number | null; signal: string | null; stdout: string; stderr: RegExp }
}

const boom = /^\S+exit\.js:\d+\n.*\n.*\^\n\nError: boom\n(?: {4}at .*\n)+\nNode\.js .*\n$/
const endings: Ending[] = [
  { name: 'a normal end', expected: { code: 0, signal: null, stdout: 'ready\n', stderr: /^$/ } },
  { name: 'process.exit', expected: { code: 7, signal: null, stdout: 'ready\n', stderr: /^$/ } },
  { name: 'an uncaught exception', expected: { code: 1, signal: null, stdout: 'ready\n', stderr: boom } },
  { name: 'an unhandled rejection', expected: { code: 1, signal: null, stdout: 'ready\n', stderr: boom } },
  ...(hasSignals ? (['SIGINT', 'SIGTERM'] as const) : []).flatMap((signal): Ending[] => [
    { name: 'a signal', signal, expected: { code: null, signal, stdout: 'ready\n', stderr: /^$/ } },
    {
      name: 'a signal',
      signal,
      listener: true,
      expected: { code: 5, signal: null, stdout: 'ready\nlistener\n', stderr: /^$/ },
    },
  ]),
]

/** The situation in which a message is left for an absent peer. */
const LOSING_SITUATION = 'blocked in zctx.destroy'

/** Returns the ending for a process whose worker is stopped in a situation. */
function withStoppedWorker(ending: Ending, situation: string): Ending {
  if (situation !== LOSING_SITUATION) return ending
  const { code, stderr } = ending.expected
  const lines = new RegExp(stderr.source.slice(0, -1) + ABSENT_PEER_LINE.source.slice(1))
  return { ...ending, expected: { ...ending.expected, code: code || 1, stderr: lines } }
}

/** Returns the ending for a blocking call that returns, so that the listener can run. */
function interrupted(ending: Ending, situation: string): Ending {
  const stderr = situation === LOSING_SITUATION ? ABSENT_PEER_LINE : /^$/
  return { ...ending, expected: { ...ending.expected, stdout: 'ready\nreturned\nlistener\n', stderr } }
}

let peer: Zsocket
let peerAddress = ''

function runEnding(situation: string, place: string, { name, signal, listener }: Ending): Promise<Outcome> {
  return runChild('test/helpers/children/exit.ts', {
    args: [situation, name, place],
    env: { PEER: peerAddress, ...(listener && { LISTENER: '1' }) },
    ...(signal && { interrupt: signal }),
  })
}

function assertEnds({ code, signal, stdout, stderr }: Outcome, { expected, ...ending }: Ending): void {
  const what = JSON.stringify(ending)
  const { stderr: pattern, ...rest } = expected
  assert.deepEqual({ code, signal, stdout }, rest, `${what}: ${stderr}`)
  assert.match(stderr, pattern, what)
}

async function assertEndsAsNodeDoes(situation: string, place: string): Promise<void> {
  const outcomes = await Promise.all(endings.map((each) => runEnding(situation, place, each)))
  for (const [index, outcome] of outcomes.entries()) assertEnds(outcome, endings[index] as Ending)
}

/** Waits long for the expected messages, and briefly for any others. */
function countDelivered(expected: number): number {
  for (let count = 0; ; count++) {
    C.zsock_set_rcvtimeo(peer.pointer, count < expected ? 30_000 : 500)
    if (zstr.recv(peer) !== 'last words') return count
  }
}

describe('a process', function () {
  this.timeout(180_000)
  beforeEach(() => {
    const context = zctx.new()
    peer = zsocket.new(context, PULL)
    peerAddress = `tcp://127.0.0.1:${zsocket.bind(peer, 'tcp://127.0.0.1:0')}`
  })

  afterEach(() => peer.owner?.destroy())

  for (const situation of [
    'nothing',
    ...Object.keys(situations).filter((each) => !each.startsWith('blocked')),
  ]) {
    it(`exits cleanly with ${situation} in the main thread`, () =>
      assertEndsAsNodeDoes(situation, 'the main thread'))
  }

  for (const place of ['a worker', 'a terminated worker', 'a worker that exits']) {
    it(`exits cleanly with nothing open in ${place}`, () => assertEndsAsNodeDoes('nothing', place))
    it(`exits cleanly with everything open in ${place}`, () => assertEndsAsNodeDoes('everything', place))
  }

  for (const situation of Object.keys(situations).filter((each) => each.startsWith('blocked'))) {
    it(`exits cleanly with a worker ${situation}`, async () => {
      const cases = ['a worker', 'a terminated worker'].flatMap((place) =>
        endings.slice(0, 3).map((each) => ({ place, each: withStoppedWorker(each, situation) })),
      )
      await Promise.all(
        cases.map(async ({ place, each }) => assertEnds(await runEnding(situation, place, each), each)),
      )
    })

    it(`is ended or interrupted by a signal with the main thread ${situation}`, async () => {
      const signals = endings
        .filter((each) => each.signal)
        .map((each) => (each.listener ? interrupted(each, situation) : each))
      await Promise.all(
        signals.map(async (each) => assertEnds(await runEnding(situation, 'the main thread', each), each)),
      )
    })
  }

  for (const situation of ['a message that lingers', 'a message that lingers for ever']) {
    for (const place of ['the main thread', 'a worker that exits']) {
      it(`delivers ${situation} from ${place} before exiting, unless a signal kills the process`, async () => {
        const graceful = endings.filter((each) => !each.signal || each.listener)
        await Promise.all(graceful.map((each) => runEnding(situation, place, each)))
        assert.equal(countDelivered(graceful.length), graceful.length)
      })
    }
  }

  it('waits at exit for an absent peer only until the linger time is over', async () => {
    // The child reads the shared clock itself, because this process would see its output only with a delay
    const { code, stdout } = await runCode(`
      import { writeSync } from 'node:fs'
      import * as library from '$src/index.ts'
      import { situations } from '$test/helpers/children/exit-situations.ts'
      const kept = situations['a message for an absent peer'](library)
      writeSync(1, String(process.hrtime.bigint()))
      process.exit(7)`)
    assert.equal(code, 7)
    const waited = process.hrtime.bigint() - BigInt(stdout)
    assert.ok(waited >= 299_000_000n, `${waited} ns`)
  })
})
