/**
 * A Majordomo client. Sends each line of stdin as a request to a service. The built-in service `mmi.service`
 * takes the name of a service, and replies 200 if it is available or 404 if not.
 *
 *     echo hello | node examples/majordomo/client.ts [ADDRESS [SERVICE [MILLISECONDS-TO-WAIT [ATTEMPTS]]]]
 *
 * Exit code: 0 if every request got a reply, otherwise 1.
 */
import { createInterface } from 'node:readline'
import { Client } from './mdp-client.ts'

const [address = 'tcp://127.0.0.1:5555', service = 'capitals', timeout = '2500', attempts = '3'] =
  process.argv.slice(2)
const client = new Client(address, { timeout: Number(timeout), attempts: Number(attempts) })

for await (const line of createInterface({ input: process.stdin, crlfDelay: Infinity })) {
  const reply = await client.request(service, line)
  if (reply === null) process.exitCode = 1
  console.log(`${line}: ${reply ?? 'given up'}`)
}
client.close()
