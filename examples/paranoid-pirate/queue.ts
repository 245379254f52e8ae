/**
 * A queue that gives each request to the worker that has been idle the longest. It exchanges heartbeats with
 * the workers, and stops using a worker that falls silent.
 *
 *     node examples/paranoid-pirate/queue.ts [CLIENTS WORKERS [MILLISECONDS-BETWEEN-HEARTBEATS]]
 */
import { EventEmitter, once } from 'node:events'
import { Router } from 'czmq'
import { HEARTBEAT, LIVENESS, READY } from './protocol.ts'

interface Worker {
  id: Buffer
  isIdle: boolean
  lastSeen: number
}

const [clientsAt = 'tcp://127.0.0.1:5555', workersAt = 'tcp://127.0.0.1:5556', interval = '1000'] =
  process.argv.slice(2)
const clients = new Router()
const backend = new Router()
/** The workers by routing id, in the order in which they became idle. */
const workers = new Map<string, Worker>()
const workerEvents = new EventEmitter<{ idle: [] }>()
const shutdown = new AbortController()
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => shutdown.abort())
shutdown.signal.addEventListener('abort', () => {
  clients.close()
  backend.close()
})
console.log(`queue: clients at ${await clients.bind(clientsAt)}`)
console.log(`queue: workers at ${await backend.bind(workersAt)}`)
const heartbeats = setInterval(sendHeartbeats, Number(interval))
await Promise.all([forwardRequests(), forwardReplies()])
clearInterval(heartbeats)

/**
 * Forwards one request at a time to an idle worker. Later requests wait in the socket, up to its high-water
 * mark.
 */
async function forwardRequests(): Promise<void> {
  try {
    for await (const request of clients) {
      const worker = await waitForIdleWorker()
      worker.isIdle = false
      backend.trySend([worker.id, ...request])
    }
  } catch (error) {
    if (!shutdown.signal.aborted) throw error
  }
}

async function waitForIdleWorker(): Promise<Worker> {
  for (;;) {
    for (const worker of workers.values()) if (worker.isIdle) return worker
    await once(workerEvents, 'idle', { signal: shutdown.signal })
  }
}

async function forwardReplies(): Promise<void> {
  for await (const [id, ...content] of backend) {
    if (id === undefined) continue
    const [command] = content
    const isReply = content.length > 1
    if (isReply) clients.trySend(content)
    if (isReply || command?.equals(READY) || !workers.has(toKey(id))) markIdle(id)
    else if (command?.equals(HEARTBEAT)) markAlive(id)
  }
}

/**
 * Marks a worker as idle. An unknown worker is accepted too: it was wrongly considered dead, or the queue has
 * restarted.
 */
function markIdle(id: Buffer): void {
  if (!workers.delete(toKey(id))) console.log(`queue: worker ${toKey(id)} has connected`)
  workers.set(toKey(id), { id: Buffer.from(id), isIdle: true, lastSeen: performance.now() })
  workerEvents.emit('idle')
}

function markAlive(id: Buffer): void {
  const worker = workers.get(toKey(id))
  if (worker) worker.lastSeen = performance.now()
}

function sendHeartbeats(): void {
  for (const [name, { id, lastSeen }] of workers) {
    if (performance.now() - lastSeen < LIVENESS * Number(interval)) backend.trySend([id, HEARTBEAT])
    else if (workers.delete(name)) console.log(`queue: worker ${name} is silent`)
  }
}

function toKey(id: Buffer): string {
  return id.toString('hex')
}
