// With the patched library, the sending thread writes a request or reply itself if its connection is idle. These
// are the states in which it must leave that to the I/O thread.

import assert from 'node:assert/strict'
import { once } from 'node:events'
import { readdirSync, readFileSync } from 'node:fs'
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net'
import { Certificate, Context, curveClient, curveServer, Dealer, Pull, Push } from '../../src/index.ts'
import { describeOnLinux } from '../helpers/linux.ts'
import { describePatched } from '../helpers/patched.ts'
import { until } from '../helpers/until.ts'
import { DEALER, encodeParts } from '../helpers/zmtp.ts'
import { closeAll, freeAddress, open, upTo } from './ends.ts'

const encode = (text: string): Buffer => Buffer.concat(encodeParts([text], 3))

/** Whether all I/O threads wait for events, so that they have handled what has happened so far. */
function isIoAsleep(): boolean {
  const readStatus = (task: string): string => readFileSync(`/proc/self/task/${task}/stat`, 'latin1')
  try {
    return readdirSync('/proc/self/task').every((task) => !/\(ZMQbg\/IO.*\) [^S]/.test(readStatus(task)))
  } catch {
    // A thread has just ended
    return false
  }
}

describeOnLinux('a message that follows a received one', () => {
  describePatched('with the patched library', () => {
    let server: Server
    let links: Socket[]
    beforeEach(() => {
      links = []
      server = createServer((link) => links.push(link.on('error', () => undefined)))
    })
    afterEach(() => {
      closeAll()
      for (const each of links) each.destroy()
      server.close()
    })

    /** Connects a dealer to `server`, which completes each handshake and then emits `ready` with the link. */
    async function connectDealer(): Promise<{ dealer: Dealer; received: () => string }> {
      let received = ''
      server.on('connection', (link) => {
        link.write(DEALER.opening)
        link.on('data', (data) => {
          received += data.toString('latin1')
          if (data.includes('READY')) server.emit('ready', link)
        })
      })
      const address = freeAddress('ipc')
      await once(server.listen(address.replace('ipc://', '')), 'listening')
      const dealer = open(new Dealer({ reconnectInterval: 5, linger: 0 }))
      dealer.connect(address)
      return { dealer, received: () => received }
    }

    it('waits for the next connection if the peer has just left, and raises no SIGPIPE', async () => {
      const rounds = 30
      const signals: string[] = []
      // The listener stays: without it, Node no longer ignores SIGPIPE, and a later test can die of one
      process.on('SIGPIPE', (name) => signals.push(name))
      const { dealer, received } = await connectDealer()
      const countRequests = (): number => received().split('request').length - 1
      for (const round of upTo(rounds)) {
        const [link] = (await once(server, 'ready')) as [Socket]
        link.write(encode('reply'))
        await dealer.receive()
        await until(() => countRequests() === round)
        await until(isIoAsleep)
        link.destroy()
        dealer.trySend('request')
      }
      await until(() => countRequests() === rounds)
      assert.deepEqual(signals, [])
    })

    it('ends a failed connection whose input was stopped, and is sent on the next one', async () => {
      const { dealer, received } = await connectDealer()
      const flood = Buffer.concat(upTo(3000).map(() => encode('news')))
      for (const _ of upTo(2)) {
        const [link] = (await once(server, 'ready')) as [Socket]
        await new Promise((resolve) => link.write(flood, resolve))
        await until(isIoAsleep)
        link.destroy()
      }
      await until(isIoAsleep)
      dealer.tryReceive()
      dealer.trySend('request')
      await until(() => received().includes('request'))
    })

    it("does not keep a CURVE server's heartbeats from starting after the authenticator's reply", async () => {
      const service = Certificate.generate()
      const user = Certificate.generate()
      using context = new Context()
      using pull = new Pull({ context, linger: 0, heartbeatInterval: 100, heartbeatTimeout: 200 })
      curveServer(pull, { certificate: service, allow: [user.publicKey] })
      const { port } = new URL(await pull.bind('tcp://127.0.0.1:*'))
      await once(server.listen(0, '127.0.0.1'), 'listening')
      const push = open(new Push({ linger: 0, reconnectInterval: -1 }))
      curveClient(push, { serverKey: service.publicKey, certificate: user })
      push.connect(`tcp://127.0.0.1:${(server.address() as AddressInfo).port}`)

      // The relay falls silent when the server accepts the client
      const [near] = (await once(server, 'connection')) as [Socket]
      const far = connect(Number(port), '127.0.0.1')
      links.push(far)
      let isSilent = false
      near.on('data', (data) => isSilent || far.write(data))
      far.on('data', (data) => {
        isSilent ||= data.includes('\x05READY')
        if (!isSilent) near.write(data)
      })
      await once(far, 'close')
      assert.equal(isSilent, true)
    })
  })
})
