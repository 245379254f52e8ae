/**
 * A queue that gives each request to the worker that has been idle the longest. It exchanges heartbeats with
 * the workers, and stops using a worker that falls silent.
 *
 *     node build/examples/paranoid-pirate/queue.js [CLIENTS WORKERS [MILLISECONDS-BETWEEN-HEARTBEATS]]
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
const arrivals = new EventEmitter<{ idle: [] }>()
const end = new AbortController()
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => end.abort())
end.signal.addEventListener('abort', () => {
  clients.close()
  backend.close()
})
console.log(`queue: clients at ${await clients.bind(clientsAt)}`)
console.log(`queue: workers at ${await backend.bind(workersAt)}`)
const heartbeats = setInterval(beat, Number(interval))
await Promise.all([passRequests(), passAnswers()])
clearInterval(heartbeats)

/**
 * Forwards one request at a time to an idle worker. Later requests wait in the socket, up to its high-water
 * mark.
 */
async function passRequests(): Promise<void> {
  try {
    for await (const request of clients) {
      const worker = await idleWorker()
      worker.isIdle = false
      backend.trySend([worker.id, ...request])
    }
  } catch (error) {
    if (!end.signal.aborted) throw error
  }
}

async function idleWorker(): Promise<Worker> {
  for (;;) {
    for (const worker of workers.values()) if (worker.isIdle) return worker
    await once(arrivals, 'idle', { signal: end.signal })
  }
}

async function passAnswers(): Promise<void> {
  for await (const [id, ...content] of backend) {
    if (id === undefined) continue
    const [command] = content
    const isAnswer = content.length > 1
    if (isAnswer) clients.trySend(content)
    if (isAnswer || command?.equals(READY) || !workers.has(key(id))) noteIdle(id)
    else if (command?.equals(HEARTBEAT)) noteLife(id)
  }
}

/**
 * Marks a worker as idle. An unknown worker is accepted too: it was wrongly considered dead, or the queue has
 * restarted.
 */
function noteIdle(id: Buffer): void {
  if (!workers.delete(key(id))) console.log(`queue: worker ${key(id)} has come`)
  workers.set(key(id), { id: Buffer.from(id), isIdle: true, lastSeen: performance.now() })
  arrivals.emit('idle')
}

function noteLife(id: Buffer): void {
  const worker = workers.get(key(id))
  if (worker) worker.lastSeen = performance.now()
}

function beat(): void {
  for (const [name, { id, lastSeen }] of workers) {
    if (performance.now() - lastSeen < LIVENESS * Number(interval)) backend.trySend([id, HEARTBEAT])
    else if (workers.delete(name)) console.log(`queue: worker ${name} is silent`)
  }
}

function key(id: Buffer): string {
  return id.toString('hex')
}
