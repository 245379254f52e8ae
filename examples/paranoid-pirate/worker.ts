/**
 * A worker that reconnects, with exponential backoff, whenever the queue falls silent.
 *
 *     node build/examples/paranoid-pirate/worker.js [NAME [MILLISECONDS-OF-WORK [ADDRESS [MILLISECONDS-BETWEEN-HEARTBEATS]]]]
 */
import { setTimeout } from 'node:timers/promises'
import { CzmqError, Dealer } from 'czmq'
import { HEARTBEAT, LIVENESS, READY } from './protocol.ts'

const [name = `worker ${process.pid}`, work = '100', address = 'tcp://127.0.0.1:5556', interval = '1000'] =
  process.argv.slice(2)
const SHORTEST_PAUSE = 100
const LONGEST_PAUSE = 32_000
let pause = SHORTEST_PAUSE
const end = new AbortController()
const { signal } = end
for (const each of ['SIGINT', 'SIGTERM']) process.once(each, () => end.abort())

try {
  for (;;) {
    await serve()
    console.log(`${name}: the queue is silent, connecting again in ${pause} ms`)
    await setTimeout(pause, null, { signal })
    pause = Math.min(2 * pause, LONGEST_PAUSE)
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
      pause = SHORTEST_PAUSE
      if (message.length > 1) await answer(socket, message)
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
async function answer(
  socket: Dealer,
  [client = '', empty = '', question = '']: Buffer[] | string[],
): Promise<void> {
  console.log(`${name}: working on ${question}`)
  await setTimeout(Number(work))
  await socket.send([client, empty, `answered by ${name}`])
}
