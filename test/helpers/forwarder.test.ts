import assert from 'node:assert/strict'
import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'
import { text } from 'node:stream/consumers'
import { type Direction, Forwarder } from './forwarder.ts'
import { describeOnLinux } from './linux.ts'
import { portOf } from './port.ts'

// Other systems may discard the unread input of a connection that is reset
describeOnLinux('the TCP forwarder of the tests', () => {
  for (const direction of ['toClient', 'toBackend'] as const)
    for (const chunks of [['two'], ['two', 'three']])
      it(`forwards the last bytes of a closed peer, although a write to it fails (${direction}, batch of ${chunks.length})`, async () => {
        const server = createServer().listen(0, '127.0.0.1')
        await once(server, 'listening')
        const forwarder = new Forwarder(`tcp://127.0.0.1:${(server.address() as AddressInfo).port}`)
        const destinations = new Map<Direction, Socket>()
        forwarder.through = (each, destination) => void destinations.set(each, destination)
        try {
          const client = connect(portOf(await forwarder.start()), '127.0.0.1')
          const [backend] = (await once(server, 'connection')) as [Socket]
          const [sender, receiver] = direction === 'toClient' ? [client, backend] : [backend, client]
          receiver.write('ready')
          await once(sender, 'data')
          const toSender = destinations.get(direction)
          assert.ok(toSender)

          sender.write('last')
          sender.destroy()
          // The first write resets the connection, and the second one fails
          toSender.write('one')
          toSender.cork()
          for (const chunk of chunks) toSender.write(chunk)
          toSender.uncork()
          assert.equal(await text(receiver), 'last')
        } finally {
          forwarder.close()
          server.close()
        }
      })
})
