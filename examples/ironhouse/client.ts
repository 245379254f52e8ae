/** Requests a greeting: `client ADDRESS SERVER CERTIFICATE NAME`. Exits with 3 if the service rejects it. */
import { CzmqError, curveClient, Request } from 'czmq'

const [address = '', serverKey = '', certificate = '', name = ''] = process.argv.slice(2)
const client = new Request({ linger: 0 })
curveClient(client, { serverKey, certificate })
client.events.once('handshake:error:auth', ({ error }) => {
  console.log(`${name}: rejected (${error.status})`)
  process.exitCode = 3
  client.close()
})
client.connect(address)

try {
  await client.send('hello')
  const [answer] = await client.receive({ timeout: 30_000 })
  console.log(`${name}: ${answer}`)
  client.close()
} catch (error) {
  // A call can fail with EACCES before the event arrives, which then closes the socket
  const isRejected = client.closed || (error instanceof CzmqError && error.code === 'EACCES')
  if (!isRejected) throw error
}
