/**
 * A worker that reconnects, with exponential backoff, whenever the queue falls silent.
 *
 *     node examples/paranoid-pirate/worker.ts [NAME [MILLISECONDS-OF-WORK [ADDRESS [MILLISECONDS-BETWEEN-HEARTBEATS]]]]
 */
import { setTimeout } from 'node:timers/promises'
import { CzmqError, Dealer } from 'czmq'
import { HEARTBEAT, LIVENESS, READY } from './protocol.ts'

const [name = `worker ${process.pid}`, workMs = '100', address = 'tcp://127.0.0.1:5556', interval = '1000'] =
  process.argv.slice(2)
const MIN_BACKOFF_MS = 100
const MAX_BACKOFF_MS = 32_000
let backoff = MIN_BACKOFF_MS
const shutdown = new AbortController()
const { signal } = shutdown
for (const each of ['SIGINT', 'SIGTERM']) process.once(each, () => shutdown.abort())

try {
  for (;;) {
    await serve()
    console.log(`${name}: the queue is silent, connecting again in ${backoff} ms`)
    await setTimeout(backoff, null, { signal })
    backoff = Math.min(2 * backoff, MAX_BACKOFF_MS)
  }
} catch (error) {
  if (!signal.aborted) throw error
}

/** Serves requests until the queue times out. */
async function serve(): Promise<void> {
  // Linger, so that the last reply is still delivered on exit
  using socket = new Dealer({ linger: 1000 })
  socket.connect(address)
  await socket.send(READY)
  // Heartbeats continue during a request
  const heartbeats = setInterval(() => socket.trySend(HEARTBEAT), Number(interval))
  try {
    for (;;) {
      const message = await socket.receive({ timeout: LIVENESS * Number(interval), signal })
      backoff = MIN_BACKOFF_MS
      if (message.length > 1) await handleRequest(socket, message)
    }
  } catch (error) {
    if (!(error instanceof CzmqError && error.code === 'EAGAIN')) throw error
  } finally {
    clearInterval(heartbeats)
  }
}

/**
 * Replies to a request. Both messages have three frames: the client's routing id, an empty delimiter, and the
 * body.
 */
async function handleRequest(
  socket: Dealer,
  [client = '', empty = '', body = '']: Buffer[] | string[],
): Promise<void> {
  console.log(`${name}: working on ${body}`)
  await setTimeout(Number(workMs))
  await socket.send([client, empty, `answered by ${name}`])
}
