/**
 * Shares keys and values with other clients, and prints every change in its subtree. A line `KEY VALUE
 * [SECONDS]` on stdin sets a value, with an optional time to live. A line with only `KEY` removes the key.
 *
 *     node examples/clone/client.ts [SUBTREE [MILLISECONDS-OF-SILENCE [SERVER...]]]
 *
 * At the end of its input, it waits until a server has confirmed all its changes.
 */
import { createInterface } from 'node:readline'
import { Replica } from './replica.ts'

const [subtree = '', timeout = '3000', ...servers] = process.argv.slice(2)
if (servers.length === 0) servers.push('tcp://127.0.0.1:5556', 'tcp://127.0.0.1:5566')
const shutdown = new AbortController()
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => shutdown.abort())

const replica = new Replica({ servers, subtree, timeout: Number(timeout) })
replica.on('change', ({ key, value }) =>
  console.log(value === '' ? `${key} was removed` : `${key} = ${value}`),
)
replica.on('server', (server) => console.log(`client: follows ${server}`))
const running = replica.run(shutdown.signal)

const lines = createInterface({ input: process.stdin })
shutdown.signal.addEventListener('abort', () => lines.close())
for await (const line of lines) {
  const [key = '', value = '', ttl = '0'] = line.split(' ')
  if (key !== '' && key.startsWith(subtree)) replica.set(key, value, Number(ttl))
  else console.log(`client: ${key} is not in ${subtree}`)
}
await replica.waitForConfirmation(shutdown.signal).catch((error: unknown) => {
  if (!shutdown.signal.aborted) throw error
})
shutdown.abort()
await running
