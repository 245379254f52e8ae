import assert from 'node:assert/strict'
import { type Zctx, type Zloop, type Zsocket, zctx, zloop, zmq, zsocket, zstr } from '../../src/index.ts'
import { type Outcome, runChild, runCode } from '../helpers/child.ts'
import { skipUnlessLinux } from '../helpers/linux.ts'
import { chooseRounds } from '../helpers/rounds.ts'

interface Scene {
  context: Zctx
  socket: Zsocket
  loop: Zloop
  timer: number
  ticket: number
}

const OPERATIONS: Record<string, (scene: Scene) => unknown> = {
  poller: ({ loop, socket }) => zloop.poller(loop, zmq.pollitem({ socket }), () => 0),
  pollerEnd: ({ loop, socket }) => zloop.pollerEnd(loop, zmq.pollitem({ socket })),
  pollerSetTolerant: ({ loop, socket }) => zloop.pollerSetTolerant(loop, zmq.pollitem({ socket })),
  reader: ({ loop, socket }) => zloop.reader(loop, socket, () => 0),
  readerEnd: ({ loop, socket }) => zloop.readerEnd(loop, socket),
  readerSetTolerant: ({ loop, socket }) => zloop.readerSetTolerant(loop, socket),
  setMaxTimers: ({ loop }) => zloop.setMaxTimers(loop, 0),
  setNonstop: ({ loop }) => zloop.setNonstop(loop, false),
  setTicketDelay: ({ loop }) => zloop.setTicketDelay(loop, 5),
  setVerbose: ({ loop }) => zloop.setVerbose(loop, false),
  start: ({ loop }) => zloop.start(loop),
  ticket: ({ loop }) => zloop.ticket(loop, () => 0),
  ticketDelete: ({ loop, ticket }) => zloop.ticketDelete(loop, ticket),
  ticketReset: ({ loop, ticket }) => zloop.ticketReset(loop, ticket),
  timer: ({ loop }) => zloop.timer(loop, 1, 1, () => 0),
  timerEnd: ({ loop, timer }) => zloop.timerEnd(loop, timer),
}
/** Matches the operations that also take a socket. */
const SOCKET_OPERATIONS = /^(poller|reader)/

const STATES: Record<string, { enter: (scene: Scene) => void; isGone: (operation: string) => boolean }> = {
  fresh: { enter: () => {}, isGone: () => false },
  started: { enter: ({ loop }) => void zloop.start(loop), isGone: (name) => name === 'ticketReset' },
  'after its socket was destroyed': {
    enter: ({ context, socket }) => zsocket.destroy(context, socket),
    isGone: (name) => SOCKET_OPERATIONS.test(name),
  },
  'after the context was destroyed': {
    enter: ({ context }) => zctx.destroy(context),
    isGone: (name) => SOCKET_OPERATIONS.test(name),
  },
  destroyed: { enter: ({ loop }) => zloop.destroy(loop), isGone: () => true },
  disposed: { enter: ({ loop }) => loop[Symbol.dispose](), isGone: () => true },
}

describe('zloop lifecycle:', () => {
  for (const [state, { enter, isGone }] of Object.entries(STATES)) {
    for (const [name, operation] of Object.entries(OPERATIONS)) {
      it(`${name} ${isGone(name) ? 'throws ERR_CZMQ_DESTROYED' : 'succeeds'} (${state})`, () => {
        const scene = open()
        try {
          enter(scene)
          if (isGone(name)) assert.throws(() => operation(scene), { code: 'ERR_CZMQ_DESTROYED' })
          else operation(scene)
          if (!scene.loop.destroyed) assert.ok(zloop.start(scene.loop) <= 0)
        } finally {
          zloop.destroy(scene.loop)
          zctx.destroy(scene.context)
        }
      })
    }
  }

  it('sockets stay usable after their loop is destroyed', () => {
    const { context, socket, loop } = open()
    zloop.destroy(loop)
    zloop.destroy(loop)
    assert.equal(zstr.recvNowait(socket), null)
    zctx.destroy(context)
  })
})

/** A loop that ends after a moment. */
function open(): Scene {
  const context = zctx.new()
  const socket = zsocket.new(context, zmq.PULL)
  const loop = zloop.new()
  zloop.reader(loop, socket, () => 0)
  zloop.poller(loop, zmq.pollitem({ socket }), () => 0)
  zloop.setTicketDelay(loop, 1)
  const ticket = zloop.ticket(loop, () => 0)
  const timer = zloop.timer(loop, 1, 1, () => 0)
  zloop.timer(loop, 3, 0, () => -1)
  return { context, socket, loop, timer, ticket }
}

async function captureOutput(code: string): Promise<string> {
  const outcome = await runCode(
    `import { liveHandles, zctx, zloop, zmq, zsocket, zstr } from '$src/index.ts'
    import { collectRepeatedly, collectUntil } from '$test/helpers/gc.ts'
    const context = zctx.new()
    ${code}`,
    { execArgv: ['--expose-gc'] },
  )
  assert.equal(outcome.stderr, '')
  assert.equal(outcome.code, 0)
  return outcome.stdout.trim()
}

describe('garbage collection of zloop', () => {
  it('frees unreferenced loops with their sockets and handlers', async () => {
    const stdout = await captureOutput(`
      const drop = () => {
        const loop = zloop.new()
        const socket = zsocket.new(context, zmq.PULL)
        zloop.reader(loop, socket, () => zloop.readerEnd(loop, socket))
        zloop.poller(loop, zmq.pollitem({ socket }), () => loop)
        zloop.timer(loop, 0, 1, () => loop && -1)
        zloop.start(loop)
      }
      for (let each = 0; each < 300; each++) drop()
      await collectUntil(() => liveHandles() === 1)
      console.log(liveHandles('zloop'), liveHandles('zsocket'))`)
    assert.equal(stdout, '0 0')
  })

  it('keeps registered sockets alive until the loop is gone', async () => {
    const stdout = await captureOutput(`
      const loop = (() => {
        const loop = zloop.new()
        const socket = zsocket.new(context, zmq.PULL)
        zsocket.bind(socket, 'inproc://reader')
        zloop.reader(loop, socket, (_, socket) => { console.log(zstr.recv(socket)); return -1 })
        return loop
      })()
      await collectRepeatedly(${chooseRounds(5, 50)})
      const sender = zsocket.new(context, zmq.PUSH)
      zsocket.connect(sender, 'inproc://reader')
      zstr.send(sender, 'hello')
      console.log(zloop.start(loop))
      zloop.destroy(loop)
      await collectUntil(() => liveHandles('zsocket') === 1)
      console.log(liveHandles('zsocket'), loop.destroyed)`)
    assert.equal(stdout, 'hello\n-1\n1 true')
  })
})

describe('zloop.start', () => {
  function signalled(code: string): Promise<Outcome> {
    return runCode(code, { interrupt: 'SIGTERM' })
  }
  const PRELUDE = `
    import { writeSync } from 'node:fs'
    import { zctx, zloop, zmq, zsocket } from '$src/index.ts'
    const loop = zloop.new()`

  for (const [what, source] of [
    ['sockets', 'zloop.reader(loop, zsocket.new(zctx.new(), zmq.PULL), () => 0)'],
    ['timers only', 'zloop.timer(loop, 1_000_000, 1, () => 0)'],
  ] as const) {
    it(`interrupted while waiting for ${what} returns 0, so that the listener can run`, async () => {
      const { stdout, code } = await signalled(`${PRELUDE}
        ${source}
        process.on('SIGTERM', () => { console.log('listener'); process.exit(0) })
        writeSync(1, 'waiting\\n')
        console.log(zloop.start(loop))
        setInterval(() => {}, 1000)`)
      assert.equal(stdout, 'waiting\n0\nlistener\n')
      assert.equal(code, 0)
    })
  }

  it('lets SIGTERM kill the process if there is no listener', async () => {
    const { stdout, signal } = await signalled(`${PRELUDE}
      zloop.reader(loop, zsocket.new(zctx.new(), zmq.PULL), () => 0)
      writeSync(1, 'waiting\\n')
      zloop.start(loop)`)
    assert.equal(stdout, 'waiting\n')
    assert.equal(signal, 'SIGTERM')
  })

  it('works in a worker, and stops when the worker is terminated', async () => {
    const { code, signal, stdout, stderr } = await runChild('test/zloop/children/zloop-worker.ts')
    assert.deepEqual({ code, signal, stderr }, { code: 0, signal: null, stderr: '' })
    assert.deepEqual(JSON.parse(stdout), { calls: 3, ERR: 'ERR_INVALID_ARG_TYPE', terminated: 1 })
  })

  it('stops when a handler calls process.exit', async () => {
    const { stdout, stderr, code } = await runCode(`${PRELUDE}
      zloop.reader(loop, zsocket.new(zctx.new(), zmq.PULL), () => 0)
      zloop.timer(loop, 1, 1, () => process.exit(7))
      zloop.start(loop)`)
    assert.deepEqual([stdout, stderr, code], ['', '', 7])
  })

  it('throws instead of aborting if the loop has more sockets than the descriptor limit', async function () {
    skipUnlessLinux(this)
    const { stdout, stderr } = await runCode(`
      import { execFileSync } from 'node:child_process'
      import { zctx, zloop, zmq, zsocket } from '$src/index.ts'
      const loop = zloop.new()
      const socket = zsocket.new(zctx.new(), zmq.PULL)
      zloop.timer(loop, 1, 0, () => -1)
      execFileSync('prlimit', ['--pid', String(process.pid), '--nofile=100'])
      let count = 0
      try { for (; count < 1000; count++) zloop.reader(loop, socket, () => 0) } catch ({ code }) { console.log(count, code) }
      console.log(zloop.start(loop))`)
    assert.deepEqual([stdout, stderr], ['100 ERR_OUT_OF_RANGE\n-1\n', ''])
  })
})
