import assert from 'node:assert/strict'
import { once } from 'node:events'
import { createServer } from 'node:net'
import { join } from 'node:path'
import { setImmediate } from 'node:timers/promises'
import { promisify } from 'node:util'
import { Dealer, Pull, Push, zctx, zmonitor, zmq, zsock, zsocket } from '../../src/index.ts'
import { freshFolder } from '../helpers/folder.ts'
import { isLinux } from '../helpers/linux.ts'
import { LOOPBACK } from '../helpers/loopback.ts'
import { freePort } from '../helpers/port.ts'

/** Binding and connecting, as far as the three socket APIs behave alike. */

/** A socket of one API. */
interface TestSocket {
  bind(address: string): string | Promise<string>
  unbind(address: string): void | Promise<void>
  connect(address: string): void
  ipv6(): boolean
  close(): void
}

function portOf(address: string): string {
  return /:(\d+)$/.exec(address)?.[1] ?? ''
}

const types = { Dealer, Pull, Push }
type TypeName = keyof typeof types
const numbers = { Dealer: zmq.DEALER, Pull: zmq.PULL, Push: zmq.PUSH }

const socketFactories: Record<string, (type: TypeName) => TestSocket> = {
  'an asynchronous socket': (type) => {
    const socket = new types[type]({ linger: 0 })
    return {
      bind: (address) => socket.bind(address),
      unbind: (address) => socket.unbind(address),
      connect: (address) => socket.connect(address),
      ipv6: () => socket.ipv6,
      close: () => socket.close(),
    }
  },
  'a zsock': (type) => {
    const socket = zsock.new(numbers[type])
    return {
      bind: (address) => {
        zsock.bind(socket, address)
        return zsock.lastEndpoint(socket) ?? ''
      },
      unbind: (address) => zsock.unbind(socket, address),
      connect: (address) => zsock.connect(socket, address),
      ipv6: () => zsock.ipv6(socket) === 1,
      close: () => zsock.destroy(socket),
    }
  },
  'a zsocket': (type) => {
    const context = zctx.new()
    const socket = zsocket.new(context, numbers[type])
    return {
      bind: (address) => {
        zsocket.bind(socket, address)
        return zsocket.lastEndpoint(socket) ?? ''
      },
      unbind: (address) => zsocket.unbind(socket, address),
      connect: (address) => zsocket.connect(socket, address),
      ipv6: () => zsocket.ipv6(socket) === 1,
      close: () => {
        zsocket.destroy(context, socket)
        zctx.destroy(context)
      },
    }
  },
}

/** Returns whether the port of a local address is free. */
async function isFree(address: string): Promise<boolean> {
  const server = createServer().listen(Number(portOf(address)), '127.0.0.1')
  const isListening = await once(server, 'listening').then(
    () => true,
    () => false,
  )
  if (isListening) await promisify(server.close.bind(server))()
  return isListening
}

describe('a socket with endpoints', () => {
  const folder = freshFolder()
  const left: TestSocket[] = []
  afterEach(() => {
    for (const each of left.splice(0)) each.close()
  })

  for (const [name, make] of Object.entries(socketFactories)) {
    const open = (type: TypeName = 'Pull'): TestSocket => {
      const socket = make(type)
      left.push(socket)
      return socket
    }
    const closeNow = (socket: TestSocket): void => {
      left.splice(left.indexOf(socket), 1)
      socket.close()
    }

    it(`accepts IPv6 addresses without needing or changing the ipv6 option: ${name}`, async () => {
      const [receiver, sender] = [new Pull(), open('Push')]
      try {
        const address = await receiver.bind('tcp://[::1]:*')
        assert.match(address, /^tcp:\/\/\[::1\]:\d+$/)
        sender.connect(address)
        assert.equal(sender.ipv6(), false)
        const other = await open().bind('tcp://[0:0:0:0:0:0:0:1]:*')
        assert.match(other, /^tcp:\/\/\[::1\]:\d+$/)
      } finally {
        receiver.close()
      }
    })

    it(`unbinds by the address that was passed to bind: ${name}`, async () => {
      const socket = open()
      for (const written of ['127.0.0.1', '*', '0.0.0.0', LOOPBACK, '[0:0::1]']) {
        const address = `tcp://${written}:${await freePort('tcp')}`
        await socket.bind(address)
        await socket.unbind(address)
        await assert.rejects(async () => socket.unbind(address), { code: 'ENOENT' })
        const found = portOf(await socket.bind(`tcp://${written}:*`))
        await socket.unbind(`tcp://${written}:${found}`)
      }
    })

    it(`connects to the same address again without blocking: ${name}`, async () => {
      const address = await open('Dealer').bind('tcp://127.0.0.1:*')
      const sender = open('Dealer')
      const own = await sender.bind('tcp://127.0.0.1:*')
      for (const each of [address, own]) {
        const times = Array.from({ length: 15 }, () => {
          const start = performance.now()
          sender.connect(each)
          return performance.now() - start
        })
        // Waiting for a command that libzmq does not send would take 100 ms each time
        assert.ok(times.filter((time) => time < 50).length > times.length / 2, `${times} ms`)
      }
    })

    it(`binds at once to an address that this thread has just released: ${name}`, async () => {
      // A test in another process could take a port of `*` while it is released
      const port = await freePort('tcp')
      const first = new Pull()
      await first.bind(`tcp://127.0.0.1:${port}`)
      first.close()
      const addresses = [`tcp://127.0.0.1:${port}`, `ipc://${join(folder(), 'socket')}`, 'inproc://attaching']
      if (isLinux) addresses.push(`ipc://@czmq-attaching-${process.pid}`)
      for (const address of addresses) {
        for (let round = 0; round < 30; round++) {
          const socket = open()
          await socket.bind(address)
          await socket.unbind(address)
          await socket.bind(address)
          closeNow(socket)
        }
      }
    })
  }

  it('has freed the port when unbind resolves', async () => {
    using socket = new Pull()
    for (let round = 0; round < 20; round++) {
      const address = await socket.bind(`tcp://127.0.0.1:${await freePort('tcp')}`)
      assert.equal(await isFree(address), false)
      await socket.unbind(address)
      assert.equal(await isFree(address), true)
    }
  })

  it('disconnects at once if unbind() is given a connected endpoint', async () => {
    using receiver = new Pull()
    using sender = new Push({ linger: 0 })
    const address = await receiver.bind('tcp://127.0.0.1:*')
    sender.connect(address)
    assert.equal(await Promise.race([sender.unbind(address), setImmediate('still waiting')]), undefined)
  })

  it('rejects bind() with EADDRINUSE if another socket has the port', async () => {
    using owner = new Pull()
    using socket = new Pull()
    const address = await owner.bind('tcp://127.0.0.1:*')
    await assert.rejects(socket.bind(address), { code: 'EADDRINUSE', address })
  })

  it('reports the same bind error code with and without a monitor', async () => {
    using taken = new Pull()
    const busy = await taken.bind('tcp://127.0.0.1:*')
    const reasons = { 'tcp://no..such:*': 'ENODEV', [busy]: 'EADDRINUSE', 'tcp://192.0.2.1:*': 'ENODEV' }
    for (const address of Object.keys(reasons)) {
      using plain = new Pull()
      using observed = new Pull()
      using events = observed.events
      events.on('bind', () => undefined)
      using monitored = zsock.new(zmq.PULL)
      using monitor = zmonitor.new(monitored)
      zmonitor.listen(monitor, 'ALL')
      zmonitor.start(monitor)
      const code = await plain.bind(address).catch((error) => error.code)
      // A correct errno can survive by chance, so try several times
      for (let round = 0; round < 10; round++) {
        await assert.rejects(observed.bind(address), { code })
        assert.throws(() => zsock.bind(monitored, address), { code })
      }
    }
  })

  it('skips ports in use when it binds to a port range while monitored', () => {
    using first = zsock.new(zmq.PULL)
    using second = zsock.new(zmq.PULL)
    const port = zsock.bind(first, 'tcp://127.0.0.1:*')
    using monitor = zmonitor.new(second)
    zmonitor.listen(monitor, 'ALL')
    zmonitor.start(monitor)
    assert.ok(zsock.bind(second, `tcp://127.0.0.1:*[${port}-]`) > port)
  })
})
