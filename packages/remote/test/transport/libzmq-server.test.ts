import assert from 'node:assert/strict'
import { once } from 'node:events'
import { setImmediate } from 'node:timers/promises'
import { Dealer, Context as SocketContext } from 'czmq'
import { runCode } from '../../../../test/helpers/child.ts'
import { until } from '../../../../test/helpers/until.ts'
import { current, invoke } from '../../src/index.ts'
import { useFixtures } from '../helpers/fixtures.ts'

describe("a daemon's libzmq socket", () => {
  const { daemon: start, context } = useFixtures()

  it('serves other clients after a client has left with unread calls, whose signals wait for linger', async () => {
    const daemon = await start({ address: 'inproc://departures', linger: 600_000, grace: 0 })
    const signals: AbortSignal[] = []
    const dealer = new Dealer({ linger: 60_000 })
    const service = {
      wait() {
        signals.push(current().signal)
        dealer.close()
        return once(current().signal, 'abort')
      },
      get: () => 1,
    }
    daemon.provide('com.foo.it', service)
    dealer.connect(daemon.address)
    const createCall = (method: string, index: number): string[] => [
      '',
      'CALL',
      JSON.stringify({ id: index + 1, interface: 'com.foo.it', method }),
    ]
    const messages = [
      ['', 'HELLO', '{"version":"2.0"}'],
      ...['wait', ...Array<string>(500).fill('get')].map(createCall),
    ]
    for (const each of messages) assert(dealer.trySend(each))
    await until(() => signals.length > 0)
    assert.equal(await context().connect<typeof service>(daemon.address, 'com.foo.it').get(), 1)
    assert.equal(signals[0]?.aborted, false)
  })

  it('ends the process with the cause when an error stops its receive loop', async () => {
    const { code, stderr } = await runCode(`import { Daemon } from '@czmq/remote'
      import { context, Router } from 'czmq'
      Router.prototype.consume = () => Promise.reject(new Error('out of order'))
      await Daemon.start({ address: 'tcp://127.0.0.1:*', context })`)
    assert.equal(code, 1)
    assert.match(
      stderr,
      /tcp:\/\/127\.0\.0\.1:\d+ has stopped receiving, and must be restarted: .*out of order/,
    )
  })

  it('throws nothing when its context is closed', async () => {
    const sockets = new SocketContext()
    const daemon = await start({ context: sockets })
    daemon.provide('com.foo.it', { get: () => 1 })
    await using com = context()
    assert.equal(await invoke(com.connect(daemon.address, 'com.foo.it'), 'get'), 1)

    sockets.close()
    await daemon.close()
    await setImmediate()
  })
})
