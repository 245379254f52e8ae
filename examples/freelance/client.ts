/**
 * A client of several servers, without a broker. Sends each line of stdin as a request, first to the server
 * that replied last. After each pause without a reply, it also tries the next server, and it uses the first
 * reply. With a pause of 0, it sends to all servers at once (the "shotgun" model).
 *
 *     seq 5 | node examples/freelance/client.ts MILLISECONDS-BEFORE-THE-NEXT MILLISECONDS-IN-ALL SERVER...
 *
 * Exit code: 0 if every request got a reply, otherwise 1.
 */
import { createInterface } from 'node:readline'
import { CzmqError, Router } from 'czmq'

const [pause = '500', totalTimeout = '5000', ...addresses] = process.argv.slice(2)
let servers = addresses.length > 0 ? addresses : ['tcp://127.0.0.1:5555', 'tcp://127.0.0.1:5556']
/** The number of the current request, for recognising late replies. */
let requestNumber = 0
const socket = new Router({ linger: 0 })
// Use each server's address as its routing id, so that the client can send first
for (const server of servers) socket.connect(server, { routingId: server })

for await (const request of createInterface({ input: process.stdin, crlfDelay: Infinity })) {
  const reply = await sendRequest(request)
  if (reply === null) process.exitCode = 1
  console.log(`${request}: ${reply ?? `no answer within ${totalTimeout} ms`}`)
}
socket.close()

async function sendRequest(request: string): Promise<string | null> {
  requestNumber++
  const deadline = performance.now() + Number(totalTimeout)
  for (const server of servers) {
    // If this server's queue is full, the request is dropped and the next server is tried
    socket.trySend([server, requestNumber, request])
    if (Number(pause) === 0) continue
    const reply = await receiveReplyBefore(Math.min(performance.now() + Number(pause), deadline))
    if (reply !== null) return reply
  }
  return receiveReplyBefore(deadline)
}

/** Returns the first reply to the current request, or null if none arrives before `time`. */
async function receiveReplyBefore(time: number): Promise<string | null> {
  try {
    for (;;) {
      const timeout = Math.max(0, time - performance.now())
      const [server = '', repliedTo, reply] = (await socket.receive({ timeout })).map(String)
      if (Number(repliedTo) !== requestNumber) continue
      servers = [server, ...servers.filter((each) => each !== server)]
      return reply ?? ''
    }
  } catch (error) {
    if (error instanceof CzmqError && error.code === 'EAGAIN') return null
    throw error
  }
}
