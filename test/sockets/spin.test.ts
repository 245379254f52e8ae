import assert from 'node:assert/strict'
import { availableParallelism } from 'node:os'
import { mock } from 'node:test'
import { ioBackend } from '../../src/event-loop/index.ts'
import { internals } from '../../src/sockets/base/socket.ts'
import * as classes from '../../src/sockets/classes/index.ts'
import { runCode } from '../helpers/child.ts'
import { isLinux } from '../helpers/linux.ts'
import { itIf } from '../helpers/skip.ts'
import { closeAll, codeOf, join, nextIteration, open, transports, upTo } from './ends.ts'

const { Dealer, Pull, Push, Reply, Request, Router } = classes
const HAS_DEFAULT = isLinux && ioBackend().kind === 'addon' && availableParallelism() > 1

describe('the option spin', () => {
  afterEach(closeAll)

  it('is on by default only for requests and replies, on Linux with the addon and several cores', () => {
    for (const Class of Object.values(classes)) {
      using socket = new Class()
      const isOn = HAS_DEFAULT && [Request, Reply, Dealer, Router].some((each) => each === Class)
      const expected = 'receive' in socket ? Number(isOn) * 100 : undefined
      assert.equal(Reflect.get(socket, 'spin'), expected, Class.name)
    }
  })

  itIf('a default for spin', HAS_DEFAULT)(
    'by default waits for the first messages, and for a send',
    async () => {
      const dealer = open(new Dealer())
      const peer = open(new Dealer({ spin: 0 }))
      await join(peer, dealer, 'inproc')
      let now = process.uptime()
      mock.method(process, 'uptime', () => now)
      const yieldCore = mock.method(ioBackend(), 'yieldCore', () => {
        now += 30e-6
        return true
      })
      using _ = { [Symbol.dispose]: () => mock.restoreAll() }
      async function spinsFor(act: () => unknown): Promise<boolean> {
        yieldCore.mock.resetCalls()
        const receiving = dealer.receive()
        await act()
        await nextIteration()
        peer.tryReceive()
        await peer.send('reply')
        await receiving
        return yieldCore.mock.callCount() > 0
      }

      const send = (): Promise<void> => dealer.send('request')
      for (const _ of upTo(2048)) assert.equal(await spinsFor(send), false)
      assert.deepEqual([await spinsFor(() => undefined), await spinsFor(send)], [false, true])
    },
  )

  itIf('a default for spin', HAS_DEFAULT)('does not keep the process alive after unref()', async () => {
    // With a stopped clock, spinning for the missing reply would never end
    const { code, stdout, stderr } = await runCode(`
      import { socket } from '$src/v5-compat.ts'
      process.uptime = () => 1
      const server = socket('rep').bindSync('tcp://127.0.0.1:*')
      const client = socket('req').connect(server.last_endpoint)
      let replies = 0
      server.on('message', (request) => {
        if (replies < 40) server.send(request)
      })
      client.on('message', () => {
        if (++replies === 40) for (const each of [server, client]) each.unref()
        client.send('request')
      })
      client.send('request')
      process.on('exit', () => console.log(replies))`)
    assert.deepEqual([code, stdout, stderr], [0, '40\n', ''])
  })

  it('accepts only integers from 0 to 10000', () => {
    const socket = new Pull({ spin: 10_000 })
    for (const spin of [-1, 0.5, 10_001, Number.NaN])
      assert.throws(() => Object.assign(socket, { spin }), { code: 'ERR_OUT_OF_RANGE' })
    assert.throws(() => Object.assign(socket, { spin: '200' }), { code: 'ERR_INVALID_ARG_TYPE' })
    assert.equal(socket.spin, 10_000)
    socket.close()
    assert.throws(() => socket.spin, { code: 'EBADF' })
  })

  for (const transport of transports)
    it(`does not change what is received, over ${transport}`, async () => {
      const [server, client] = [open(new Router({ spin: 200 })), open(new Request({ spin: 200 }))]
      await join(server, client, transport)
      const serving = server.consume((messages) => {
        for (const each of messages) server.trySend(each)
      })
      for (const index of upTo(100)) {
        await client.send(String(index))
        assert.equal(String(await client.receive()), String(index))
      }
      server.close()
      await serving
    })

  it('polls for a message until the spin time has elapsed', async () => {
    // Only yielding advances the clock, so that machine load has no effect
    let now = process.uptime()
    mock.method(process, 'uptime', () => now)
    const yieldCore = mock.method(ioBackend(), 'yieldCore', () => {
      now += 30e-6
      return true
    })
    const socket = open(new Pull({ spin: 200 }))
    const receiving = codeOf(socket.receive())
    await nextIteration()
    mock.restoreAll()
    assert.equal(yieldCore.mock.callCount(), 7)
    socket.close()
    await receiving
  })

  it('stops spinning when the call is aborted or the socket is closed', async () => {
    const [first, second] = [open(new Reply({ spin: 10_000 })), open(new Dealer({ spin: 10_000 }))]
    const controller = new AbortController()
    const calls = [codeOf(first.receive({ signal: controller.signal })), codeOf(second.receive())]
    controller.abort(new RangeError('no longer needed'))
    second.close()
    assert.deepEqual(await Promise.all(calls), ['RangeError', 'EAGAIN'])
    await nextIteration()
    const { useCount } = internals(first).core
    await nextIteration()
    assert.equal(internals(first).core.useCount, useCount)
  })

  it('can be turned off while a call waits', async () => {
    const [pull, push] = [open(new Pull({ spin: 10_000 })), open(new Push())]
    await join(pull, push)
    const receiving = pull.receive()
    pull.spin = 0
    await push.send('still received')
    assert.equal(String(await receiving), 'still received')
  })

  it('takes no CPU time while messages are rare, and lets the process exit', async () => {
    const { code, stdout, stderr } = await runCode(`
      import { Pull } from '$src/index.ts'
      const socket = new Pull({ spin: 10_000 })
      const timeOut = () => socket.receive({ timeout: 12 }).catch(() => undefined)
      for (let count = 0; count < 4; count++) await timeOut()
      const times = []
      for (let count = 0; count < 25; count++) {
        const before = process.cpuUsage()
        await timeOut()
        const { user, system } = process.cpuUsage(before)
        times.push((user + system) / 1000)
      }
      console.log(times.sort((one, other) => one - other)[12])`)
    assert.deepEqual([code, stderr], [0, ''])
    assert.ok(Number(stdout) < 5, `a median of ${stdout} ms of CPU time, where spinning would take 10`)
  })
})
