/**
 * A client that survives server failures. Sends each line of stdin as a request, and retries on a new socket
 * after a timeout. The server may receive a request twice, so requests must be idempotent.
 *
 *     seq 5 | node examples/lazy-pirate/client.ts [ADDRESS [MILLISECONDS-TO-WAIT [ATTEMPTS]]]
 *
 * Exit code: 0 if every request got a reply, otherwise 1.
 */
import { createInterface } from 'node:readline'
import { CzmqError, Request } from 'czmq'

const [address = 'tcp://127.0.0.1:5555', timeout = '2500', attempts = '3'] = process.argv.slice(2)
let socket = createSocket()

for await (const line of createInterface({ input: process.stdin, crlfDelay: Infinity })) {
  const reply = await sendWithRetries(line)
  if (reply === null) process.exitCode = 1
  console.log(`${line}: ${reply ?? 'given up'}`)
}
socket.close()

async function sendWithRetries(line: string): Promise<string | null> {
  for (let attempt = 1; attempt <= Number(attempts); attempt++) {
    try {
      await socket.send(line)
      const [reply] = await socket.receive({ timeout: Number(timeout) })
      return String(reply)
    } catch (error) {
      if (!(error instanceof CzmqError && error.code === 'EAGAIN')) throw error
      console.log(`${line}: no answer to attempt ${attempt}`)
      // A REQ socket cannot send again without a reply. Replacing it also discards a late reply
      socket.close()
      socket = createSocket()
    }
  }
  return null
}

/** Creates a connected socket. With a linger of 0, closing it drops an unsent request. */
function createSocket(): Request {
  const request = new Request({ linger: 0 })
  request.connect(address)
  return request
}
