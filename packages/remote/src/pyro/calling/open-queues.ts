import { Busy } from '../../common/errors.ts'
import { pause } from '../../common/waiting.ts'
import type { CallQueue } from './call-queue.ts'
import { promptCollection } from './garbage-collection.ts'

/** The origin of a queue's proxy. A nameserver has no sessions, so its connections can always be closed. */
export type ProxyKind = 'nameserver' | 'received' | 'created'

const MAX_IDLE_NAMESERVER_CONNECTIONS = 4
/** The fraction of idle connections that is closed when their daemon has no free thread. */
const EVICTED_SHARE = 1 / 4
/**
 * With this many idle connections to a daemon, the client assumes that it has used up the daemon's threads.
 */
const MANY_CONNECTIONS = 16
/** This many new idle connections to a daemon prompt a garbage collection. Pyro5 has 80 threads by default. */
const CONNECTIONS_PER_COLLECTION = 32
/** How long idle connections to a full daemon stay limited, so that other clients can use its threads. */
const LIMIT_DURATION_MS = 10_000
/** The pauses before further attempts to connect, while the daemon notices the closed connections. */
const RETRY_DELAYS_MS = [10, 40, 150, 500]

/**
 * The queues that are connected or connecting. Each connection occupies a thread of its daemon. A Python
 * client disconnects as soon as a proxy is dropped. JavaScript's garbage collection runs too late, so this class
 * prompts collections, and closes idle connections as a last resort.
 */
export class OpenQueues {
  /** Oldest first. */
  readonly #queues = new Map<CallQueue, ProxyKind>()
  /** The maximum number of idle connections to each daemon that was full recently, by its address. */
  readonly #limits = new Map<string, { maxIdle: number; until: number }>()
  readonly #maxIdle: number
  /** The queues that were idle when a garbage collection was prompted. */
  readonly #checked = new WeakSet<CallQueue>()
  #isCollectionDue = false

  constructor(maxIdle: number = Number.POSITIVE_INFINITY) {
    this.#maxIdle = maxIdle
  }

  has(queue: CallQueue): boolean {
    return this.#queues.has(queue)
  }

  add(queue: CallQueue, kind: ProxyKind): void {
    this.#queues.delete(queue)
    for (const each of this.#queues.keys()) {
      if (this.#queues.size < this.#maxIdle) break
      if (each.isIdle) this.release(each)
    }
    if (kind === 'nameserver') {
      const idle = [...this.#queues].filter(([each, itsKind]) => itsKind === kind && each.isIdle)
      for (const [each] of idle.slice(0, 1 - MAX_IDLE_NAMESERVER_CONNECTIONS)) this.release(each)
    }
    this.#queues.set(queue, kind)
  }

  release(queue: CallQueue): void {
    queue.release()
    if (queue.isIdle) this.#queues.delete(queue)
  }

  /**
   * Connects to a daemon. If it has no free thread, closes idle connections to it, and tries again.
   *
   * @param connect - Makes one attempt, and reports the address of each daemon that it has dialled.
   * @param timeout - The time that the caller can wait. A garbage collection may take a quarter of it.
   */
  async connect<Result>(
    connect: (onDial: (address: string) => void) => Promise<Result>,
    signal: AbortSignal,
    timeout: number,
  ): Promise<Result> {
    const limits = { deadline: performance.now() + timeout / 4, signal }
    if (this.#isCollectionDue) await this.#collect(limits)
    let address = ''
    const onDial = (dialled: string): void => {
      address = dialled
      this.#enforceLimit(address)
      this.#isCollectionDue ||= this.#listUnchecked(address).length >= CONNECTIONS_PER_COLLECTION
    }
    for (let delays: number[] = []; ; await pause(delays.shift() ?? 0, signal)) {
      signal.throwIfAborted()
      try {
        return await connect(onDial)
      } catch (error) {
        if (!(error instanceof Busy)) throw error
        if (delays.length > 0) continue
        const unchecked = this.#listUnchecked(address)
        if (unchecked.length > 0) await this.#collect(limits)
        if (unchecked.every((each) => this.has(each)) && !this.#freeThreads(address)) throw error
        delays = [...RETRY_DELAYS_MS]
      }
    }
  }

  #listUnchecked(address: string): CallQueue[] {
    return [...this.#queues.keys()].filter((each) => each.idleAddress === address && !this.#checked.has(each))
  }

  /** Frees the threads of dropped proxies. Unlike an eviction, that loses no session that is still in use. */
  #collect({ deadline, signal }: { deadline: number; signal: AbortSignal }): Promise<void> {
    this.#isCollectionDue = false
    for (const each of this.#queues.keys()) if (each.isIdle) this.#checked.add(each)
    return promptCollection(deadline, signal)
  }

  /** Closes some idle connections to a full daemon. Returns false if none may be closed. */
  #freeThreads(address: string): boolean {
    const idle = this.#listEvictable(address)
    const count = Math.ceil(idle.length * EVICTED_SHARE)
    if (idle.length >= MANY_CONNECTIONS)
      this.#limits.set(address, {
        maxIdle: idle.length - count,
        until: performance.now() + LIMIT_DURATION_MS,
      })
    for (const each of idle.slice(0, count)) this.#evict(each)
    return count > 0
  }

  #enforceLimit(address: string): void {
    for (const [each, { until }] of this.#limits) if (until < performance.now()) this.#limits.delete(each)
    const limit = this.#limits.get(address)
    if (limit) for (const each of this.#listEvictable(address).slice(0, -limit.maxIdle)) this.#evict(each)
  }

  /** Lists the idle queues of a daemon, beginning with those whose proxies were most likely dropped. */
  #listEvictable(address: string): CallQueue[] {
    const idle = [...this.#queues.keys()].filter((each) => each.idleAddress === address)
    idle.sort((one, other) => Number(one.isReused) - Number(other.isReused) || one.usedAt - other.usedAt)
    const received = idle.filter((each) => this.#queues.get(each) !== 'created')
    const created = idle.filter((each) => this.#queues.get(each) === 'created')
    return created.length < MANY_CONNECTIONS ? received : [...received, ...created]
  }

  #evict(queue: CallQueue): void {
    if (this.#queues.get(queue) === 'nameserver') queue.release()
    else queue.evict()
    this.#queues.delete(queue)
  }

  async close(): Promise<void> {
    await Promise.all([...this.#queues.keys()].map((each) => each.close()))
    this.#queues.clear()
  }
}
