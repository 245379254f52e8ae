import assert from 'node:assert/strict'
import { type ChildProcess, spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { setTimeout as pause } from 'node:timers/promises'
import { Pull } from '../../src/index.ts'
import { type Outcome, program, runCode } from '../helpers/child.ts'
import { describeWith } from '../helpers/describe-with.ts'
import { isLinux } from '../helpers/linux.ts'
import { ABSENT_PEER_LINE, LOSS_CODE } from '../helpers/losses.ts'
import { isPatched } from '../helpers/patched.ts'
import { freePort } from '../helpers/port.ts'
import { itConcurrently } from '../helpers/together.ts'

/** Longer than the 5 s for which a failed exit waits for an absent peer. It starts at the first warning. */
const LATE_PEER_DELAY_MS = 6000
const hasSignals = process.platform !== 'win32'

const PRELUDE = `
  import { Context, Push, zctx, zmq, zsocket, zstr } from '$src/index.ts'
  function queue(options = {}, address = process.env.CZMQ_TEST_ABSENT) {
    const socket = new Push(options)
    socket.connect(address)
    socket.trySend('last')
    return socket
  }
  function awaitSignal() {
    console.log('ready')
    return setInterval(() => {}, 1000)
  }`

/** Runs a program whose exit has a time limit, so that it must never warn that it waits. */
function run(
  code: string,
  onOutput?: (child: ChildProcess) => void,
  env: NodeJS.ProcessEnv = {},
): Promise<Outcome> {
  return runCode(`${PRELUDE}\n${code}`, {
    env,
    deadline: 220_000,
    onOutput: (_, child) => onOutput?.(child),
  })
}

/**
 * Runs a program whose peer appears only after those 5 s. Resolves to the outcome and the received message.
 */
async function withLatePeer(code: (address: string) => string): Promise<Outcome & { received: string }> {
  const address = `tcp://127.0.0.1:${await freePort('tcp')}`
  using peer = new Pull()
  let bound: Promise<unknown> | undefined
  const outcome = await runCode(`${PRELUDE}\n${code(`'${address}'`)}`, {
    deadline: 220_000,
    onStart: (child) =>
      child.stderr?.once('data', () => {
        bound = pause(LATE_PEER_DELAY_MS).then(() => peer.bind(address))
      }),
  })
  await bound
  return { ...outcome, received: String(await peer.receive({ timeout: 30_000 })) }
}

const discards = (code: string, expected: number) => async (): Promise<void> => {
  const outcome = await run(code, (child) => child.kill('SIGTERM'))
  assert.equal(outcome.code, expected)
  assert.match(outcome.stderr, ABSENT_PEER_LINE)
}

describe('process exit after a failure or a signal', function () {
  this.timeout(240_000)

  itConcurrently({
    'discards messages for an absent peer, in all contexts and for closed sockets': discards(
      'queue().close(); queue({ context: new Context() }); queue({ linger: 0 }); process.exit(3)',
      3,
    ),
    ...(hasSignals && {
      'discards messages after exit(0) in a signal listener': discards(
        `queue(); process.on('SIGTERM', () => process.exit(0)); awaitSignal()`,
        LOSS_CODE,
      ),
      'discards messages after a once listener has let the program end': discards(
        `queue(); process.once('SIGTERM', () => setTimeout(() => clearInterval(timer), 10)); const timer = awaitSignal()`,
        LOSS_CODE,
      ),
      'discards messages after a delayed exit(0)': discards(
        `queue(); process.on('SIGTERM', () => setTimeout(() => process.exit(0), 10)); awaitSignal()`,
        LOSS_CODE,
      ),
    }),

    ...(hasSignals && {
      'fails after a signal, even if another socket has a long linger': async () => {
        const { code } = await run(
          `queue(); new Push({ linger: -1 }).close(); process.on('SIGTERM', () => process.exit(0)); awaitSignal()`,
          (child) => child.kill('SIGTERM'),
        )
        assert.equal(code, LOSS_CODE)
      },
    }),

    'discards messages in a cluster worker that has lost its primary': async () => {
      const worker = program(`${PRELUDE}
        import 'node:cluster'
        queue()
        process.disconnect()`)
      const { stderr } = await run(
        `
        import cluster from 'node:cluster'
        cluster.setupPrimary({ execArgv: ['--input-type=module', '--eval', process.env.WORKER], exec: 'worker' })
        cluster.fork()`,
        undefined,
        { WORKER: worker },
      )
      assert.match(stderr, ABSENT_PEER_LINE)
    },
    'discards messages after --test-force-exit': async () => {
      const { code, stderr } = await runCode(
        `${PRELUDE}\nimport { test } from 'node:test'\ntest(() => void queue())`,
        { execArgv: ['--test-force-exit'], deadline: 220_000 },
      )
      assert.equal(code, 0)
      assert.match(stderr, ABSENT_PEER_LINE)
    },

    'prints an uncaught error once, before any wait': async () => {
      const { code, stderr } = await run(`
        queue()
        const context = zctx.new()
        zctx.setLinger(context, 1000)
        const socket = zsocket.new(context, zmq.PUSH)
        zsocket.connect(socket, process.env.CZMQ_TEST_ABSENT)
        zstr.send(socket, 'last')
        setTimeout(() => Promise.reject(new Error('the ' + 'cause')))`)
      assert.equal(code, 1)
      assert.deepEqual(stderr.match(/Error: the cause|czmq: \w+ \w+/g), [
        'Error: the cause',
        'czmq: queued messages',
      ])
    },

    'waits for a socket whose linger is set, but not for the others': async () => {
      const { code, received, stderr } = await withLatePeer(
        (address) => `queue({ linger: -1 }, ${address}); queue(); process.exit(2)`,
      )
      assert.deepEqual([code, received], [2, 'last'])
      assert.match(stderr, isPatched ? /no peer took them/ : /default linger were discarded/)
    },

    'does not treat a handled error as a failure': async () => {
      const { code, received } = await withLatePeer(
        (address) =>
          `queue({}, ${address}); process.on('uncaughtException', () => process.exit(0)); throw new Error()`,
      )
      assert.deepEqual([code, received], [0, 'last'])
    },

    ...(hasSignals && {
      'delivers for as long as a slow peer reads': async () => {
        using peer = new Pull({ receiveHighWaterMark: 1, receiveBufferSize: 65_536, receiveTimeout: 120_000 })
        const address = await peer.bind('tcp://127.0.0.1:*')
        const outcome = run(`
          const socket = queue({ sendBufferSize: 65_536 }, '${address}')
          for (let count = 0; count < 80; count++) socket.trySend(Buffer.alloc(200_000))
          process.exit(1)`)
        for (let count = 0; count <= 80; count++) await Promise.all([peer.receive(), pause(100)])
        assert.deepEqual(await outcome, { code: 1, signal: null, stdout: '', stderr: '' })
      },
    }),
  })
})

const AS_INIT = ['--user', '--map-root-user', '--pid', '--kill-child']

if (isLinux) {
  const canUnshare = spawnSync('unshare', [...AS_INIT, 'true']).status === 0
  describeWith('PID namespace', canUnshare, 'a process with PID 1', () => {
    for (const exitCode of [0, 1]) {
      it(`can be ended by SIGTERM while messages linger after process.exit(${exitCode})`, async () => {
        const code = program(`${PRELUDE}\nqueue({ linger: -1 }); process.exit(${exitCode})`)
        const parent = spawn('unshare', [...AS_INIT, process.execPath, '--input-type=module', '--eval', code])
        try {
          await once(parent.stderr, 'data')
          process.kill(
            Number(readFileSync(`/proc/${parent.pid}/task/${parent.pid}/children`, 'utf8')),
            'SIGTERM',
          )
          assert.deepEqual(await once(parent, 'exit', { signal: AbortSignal.timeout(20_000) }), [143, null])
        } finally {
          parent.kill('SIGKILL')
        }
      }).timeout(60_000)
    }
  })
}
