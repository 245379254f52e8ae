import { type MessageLike, Router } from 'czmq'
import {
  CLIENT,
  DISCONNECT,
  encodeCommand,
  HEARTBEAT,
  LIVENESS,
  READY,
  REPLY,
  REQUEST,
  WORKER,
} from './protocol.ts'

interface Worker {
  id: Buffer
  service: string
  lastSeen: number
}

/** The queued requests and idle workers of a service. At least one of the lists is empty. */
interface Service {
  requests: Buffer[][]
  idle: Worker[]
}

/**
 * The maximum number of queued requests per service. Further requests are dropped, and their clients retry.
 */
const MAX_QUEUED_REQUESTS = 1000

/** An MDP broker. Routes each request to a worker of its service, and tracks which workers are alive. */
export class Broker {
  readonly #socket = new Router()
  readonly #services = new Map<string, Service>()
  /** The registered workers, by routing id. */
  readonly #workers = new Map<string, Worker>()
  readonly #heartbeat: number
  readonly #log: (text: string) => void

  constructor(heartbeat = 2500, log: (text: string) => void = () => undefined) {
    this.#heartbeat = heartbeat
    this.#log = log
  }

  /** Binds the single address that both clients and workers connect to. */
  async bind(address: string): Promise<string> {
    return this.#socket.bind(address)
  }

  /** Handles messages until the broker is closed. */
  async run(): Promise<void> {
    const heartbeats = setInterval(() => this.#sendHeartbeats(), this.#heartbeat)
    for await (const [sender, empty, protocol, ...rest] of this.#socket) {
      if (sender === undefined || empty?.length !== 0) continue
      if (String(protocol) === CLIENT) this.#handleClientMessage(sender, rest)
      if (String(protocol) === WORKER) this.#handleWorkerMessage(sender, rest)
    }
    clearInterval(heartbeats)
  }

  /** Sends DISCONNECT to all workers, and closes the socket. */
  close(): void {
    for (const { id } of this.#workers.values()) this.#send(id, DISCONNECT)
    this.#socket.close()
  }

  #handleClientMessage(client: Buffer, [name, ...body]: Buffer[]): void {
    const service = String(name)
    if (service.startsWith('mmi.')) {
      this.#socket.trySend([client, '', CLIENT, service, this.#getMmiStatus(service, String(body[0]))])
      return
    }
    const { requests } = this.#getService(service)
    if (requests.length < MAX_QUEUED_REQUESTS) requests.push([client, Buffer.alloc(0), ...body])
    this.#dispatch(service)
  }

  /** Returns the status code for a request to the Majordomo Management Interface (RFC 8). */
  #getMmiStatus(mmiService: string, service: string): string {
    if (mmiService !== 'mmi.service') return '501'
    return [...this.#workers.values()].some((each) => each.service === service) ? '200' : '404'
  }

  #handleWorkerMessage(id: Buffer, [command, ...rest]: Buffer[]): void {
    const worker = this.#workers.get(toKey(id))
    if (worker) worker.lastSeen = performance.now()
    if (command?.[0] === READY && !worker) this.#register(id, String(rest[0]))
    else if (command?.[0] === REPLY && worker) this.#forwardReply(worker, rest)
    else if (command?.[0] === DISCONNECT && worker) this.#removeWorker(worker, 'has left')
    else if (command?.[0] !== HEARTBEAT || !worker) this.#disconnectWorker(id, worker)
  }

  #register(id: Buffer, service: string): void {
    // Copy the id, because it is kept for a long time and small frames share memory
    const worker = { id: Buffer.from(id), service, lastSeen: performance.now() }
    this.#workers.set(toKey(id), worker)
    this.#log(`a worker for ${service} has connected`)
    this.#markIdle(worker)
  }

  #forwardReply(worker: Worker, [client, , ...body]: Buffer[]): void {
    if (client) this.#socket.trySend([client, '', CLIENT, worker.service, ...body])
    this.#markIdle(worker)
  }

  #markIdle(worker: Worker): void {
    this.#getService(worker.service).idle.push(worker)
    this.#dispatch(worker.service)
  }

  /** Disconnects a worker that is unknown or violated the protocol, so that it registers again. */
  #disconnectWorker(id: Buffer, worker: Worker | undefined): void {
    if (worker) this.#removeWorker(worker, 'violated the protocol')
    this.#send(id, DISCONNECT)
  }

  #removeWorker(worker: Worker, reason: string): void {
    this.#workers.delete(toKey(worker.id))
    const service = this.#getService(worker.service)
    service.idle = service.idle.filter((each) => each !== worker)
    this.#log(`a worker for ${worker.service} ${reason}`)
  }

  /** Gives the oldest request to the worker that has been idle the longest. */
  #dispatch(name: string): void {
    const { requests, idle } = this.#getService(name)
    while (requests.length > 0 && idle.length > 0) {
      const [request, worker] = [requests.shift(), idle.shift()]
      if (request && worker) this.#send(worker.id, REQUEST, ...request)
    }
  }

  #sendHeartbeats(): void {
    for (const worker of this.#workers.values()) {
      if (performance.now() - worker.lastSeen < LIVENESS * this.#heartbeat) this.#send(worker.id, HEARTBEAT)
      else this.#removeWorker(worker, 'is silent')
    }
  }

  #getService(name: string): Service {
    const service = this.#services.get(name) ?? { requests: [], idle: [] }
    this.#services.set(name, service)
    return service
  }

  #send(id: Buffer, command: number, ...frames: MessageLike[]): void {
    this.#socket.trySend([id, '', WORKER, encodeCommand(command), ...frames])
  }
}

function toKey(id: Buffer): string {
  return id.toString('hex')
}
