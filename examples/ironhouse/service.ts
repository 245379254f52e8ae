/** Greets clients by the names in their certificates: `service CERTIFICATE FOLDER-OF-CLIENTS`. */
import { curveServer, Reply, types } from 'czmq'

const [certificate = '', allow = ''] = process.argv.slice(2)
const server = new Reply()
const authenticator = curveServer(server, { certificate, allow })
process.send?.(await server.bind('tcp://127.0.0.1:*'))
// The parent closes the IPC channel to stop the service
process.once('disconnect', () => {
  authenticator.close()
  server.close()
})

void logRejections()
await serve()

async function logRejections(): Promise<void> {
  for await (const { status, address } of authenticator) {
    if (status !== 200) console.log(`service: rejected a client from ${address}`)
  }
}

async function serve(): Promise<void> {
  while (!server.closed) {
    try {
      using request = await types.Message.recv(server)
      await server.send(`hello, ${request.metadata('name')}`)
    } catch (error) {
      if (!server.closed) throw error
    }
  }
}
