import { type MessageLike, Router } from 'czmq'
import {
  CLIENT,
  DISCONNECT,
  frameOf,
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
const MOST_WAITING = 1000

/** An MDP broker. Routes each request to a worker of its service, and tracks which workers are alive. */
export class Broker {
  readonly #socket = new Router()
  readonly #services = new Map<string, Service>()
  /** The registered workers, by routing id. */
  readonly #workers = new Map<string, Worker>()
  readonly #heartbeat: number
  readonly #say: (text: string) => void

  constructor(heartbeat = 2500, say: (text: string) => void = () => undefined) {
    this.#heartbeat = heartbeat
    this.#say = say
  }

  /** Binds the single address that both clients and workers connect to. */
  async bind(address: string): Promise<string> {
    return this.#socket.bind(address)
  }

  /** Handles messages until the broker is closed. */
  async run(): Promise<void> {
    const heartbeats = setInterval(() => this.#beat(), this.#heartbeat)
    for await (const [sender, empty, protocol, ...rest] of this.#socket) {
      if (sender === undefined || empty?.length !== 0) continue
      if (String(protocol) === CLIENT) this.#fromClient(sender, rest)
      if (String(protocol) === WORKER) this.#fromWorker(sender, rest)
    }
    clearInterval(heartbeats)
  }

  /** Sends DISCONNECT to all workers, and closes the socket. */
  close(): void {
    for (const { id } of this.#workers.values()) this.#send(id, DISCONNECT)
    this.#socket.close()
  }

  #fromClient(client: Buffer, [name, ...body]: Buffer[]): void {
    const service = String(name)
    if (service.startsWith('mmi.')) {
      this.#socket.trySend([client, '', CLIENT, service, this.#statusOf(service, String(body[0]))])
      return
    }
    const { requests } = this.#service(service)
    if (requests.length < MOST_WAITING) requests.push([client, Buffer.alloc(0), ...body])
    this.#dispatch(service)
  }

  /** Returns the status code for a request to the Majordomo Management Interface (RFC 8). */
  #statusOf(question: string, service: string): string {
    if (question !== 'mmi.service') return '501'
    return [...this.#workers.values()].some((each) => each.service === service) ? '200' : '404'
  }

  #fromWorker(id: Buffer, [command, ...rest]: Buffer[]): void {
    const worker = this.#workers.get(key(id))
    if (worker) worker.lastSeen = performance.now()
    if (command?.[0] === READY && !worker) this.#register(id, String(rest[0]))
    else if (command?.[0] === REPLY && worker) this.#reply(worker, rest)
    else if (command?.[0] === DISCONNECT && worker) this.#forget(worker, 'has left')
    else if (command?.[0] !== HEARTBEAT || !worker) this.#refuse(id, worker)
  }

  #register(id: Buffer, service: string): void {
    // Copy the id, because it is kept for a long time and small frames share memory
    const worker = { id: Buffer.from(id), service, lastSeen: performance.now() }
    this.#workers.set(key(id), worker)
    this.#say(`a worker for ${service} has come`)
    this.#rest(worker)
  }

  #reply(worker: Worker, [client, , ...body]: Buffer[]): void {
    if (client) this.#socket.trySend([client, '', CLIENT, worker.service, ...body])
    this.#rest(worker)
  }

  #rest(worker: Worker): void {
    this.#service(worker.service).idle.push(worker)
    this.#dispatch(worker.service)
  }

  /** Disconnects a worker that is unknown or violated the protocol, so that it registers again. */
  #refuse(id: Buffer, worker: Worker | undefined): void {
    if (worker) this.#forget(worker, 'was sent away')
    this.#send(id, DISCONNECT)
  }

  #forget(worker: Worker, why: string): void {
    this.#workers.delete(key(worker.id))
    const service = this.#service(worker.service)
    service.idle = service.idle.filter((each) => each !== worker)
    this.#say(`a worker for ${worker.service} ${why}`)
  }

  /** Gives the oldest request to the worker that has been idle the longest. */
  #dispatch(name: string): void {
    const { requests, idle } = this.#service(name)
    while (requests.length > 0 && idle.length > 0) {
      const [request, worker] = [requests.shift(), idle.shift()]
      if (request && worker) this.#send(worker.id, REQUEST, ...request)
    }
  }

  #beat(): void {
    for (const worker of this.#workers.values()) {
      if (performance.now() - worker.lastSeen < LIVENESS * this.#heartbeat) this.#send(worker.id, HEARTBEAT)
      else this.#forget(worker, 'is silent')
    }
  }

  #service(name: string): Service {
    const service = this.#services.get(name) ?? { requests: [], idle: [] }
    this.#services.set(name, service)
    return service
  }

  #send(id: Buffer, command: number, ...frames: MessageLike[]): void {
    this.#socket.trySend([id, '', WORKER, frameOf(command), ...frames])
  }
}

function key(id: Buffer): string {
  return id.toString('hex')
}
