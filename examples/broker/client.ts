/**
 * A client of the broker. Sends each line of stdin as a request, and prints the reply or a timeout. A request
 * is lost if its worker dies; lazy-pirate shows how to retry.
 *
 *     seq 5 | node examples/broker/client.ts [ADDRESS [MILLISECONDS-TO-WAIT]]
 *
 * Exit code: 0 if every request got a reply, otherwise 1.
 */
import { createInterface } from 'node:readline'
import { CzmqError, Request } from 'czmq'

const [address = 'tcp://127.0.0.1:5559', timeout = '2500'] = process.argv.slice(2)
// `relaxed` allows a new request after a timeout, and `correlate` discards late replies to earlier requests
const socket = new Request({ relaxed: true, correlate: true, linger: 0 })
socket.connect(address)

for await (const request of createInterface({ input: process.stdin, crlfDelay: Infinity })) {
  try {
    await socket.send(request, { timeout: Number(timeout) })
    const [reply] = await socket.receive({ timeout: Number(timeout) })
    console.log(`${request}: ${reply}`)
  } catch (error) {
    if (!(error instanceof CzmqError && error.code === 'EAGAIN')) throw error
    console.log(`${request}: no answer within ${timeout} ms`)
    process.exitCode = 1
  }
}
