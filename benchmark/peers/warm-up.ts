// Prints the seconds that the first 1,000 round trips of a process take: `warm-up.ts LIBRARY ENDPOINT`.

import type * as Czmq from 'czmq'

const [name = '', endpoint = ''] = process.argv.slice(2)
const { Reply, Request } = (await import(name)) as typeof Czmq
const [server, client] = [new Reply(), new Request()]
await server.bind(endpoint)
client.connect(String(server.lastEndpoint))
void (async () => {
  for await (const frames of server) await server.send(frames)
})()

const start = performance.now()
for (let index = 0; index < 1000; index++) {
  await client.send('what time is it?')
  await client.receive()
}
console.log((performance.now() - start) / 1000)
server.close()
client.close()
