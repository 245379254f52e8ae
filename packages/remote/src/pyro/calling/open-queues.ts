import { Busy } from '../../common/errors.ts'
import { pause } from '../../common/waiting.ts'
import type { CallQueue } from './call-queue.ts'

/**
 * The origin of a queue's proxy:
 * - `nameserver`: the proxy is for a nameserver. A nameserver keeps no session state, so an idle
 *   connection to it can safely be closed.
 * - `received`: the proxy was received from Python.
 * - `created`: the program created the proxy.
 */
export type ProxyKind = 'nameserver' | 'received' | 'created'

const MAX_IDLE_NAMESERVER_CONNECTIONS = 4
/** The fraction of idle connections that is closed when their daemon has no free thread. */
const EVICTED_SHARE = 1 / 4
/**
 * If a daemon has no free thread, and this client has at least this many idle connections to it, the client
 * assumes that its own connections are the cause.
 */
const MANY_CONNECTIONS = 16
/**
 * When a daemon runs out of threads, this client limits its idle connections to that daemon, to leave
 * threads for other clients. The limit expires after this time.
 */
const LIMIT_DURATION_MS = 10_000
/** The delays between attempts to connect. They give the daemon time to notice the closed connections. */
const RETRY_DELAYS_MS = [10, 40, 150, 500]

/**
 * Tracks the queues that are connected or connecting, and closes idle connections.
 *
 * Each connection occupies a thread in its daemon. Python frees an unreferenced proxy and its
 * connection immediately. JavaScript's garbage collector can take so long that the daemon would run out
 * of threads.
 */
export class OpenQueues {
  /** The open queues, in insertion order. Adding a queue again moves it to the end. */
  readonly #queues = new Map<CallQueue, ProxyKind>()
  /** The limits on idle connections, by daemon address. Set when a daemon runs out of threads. */
  readonly #limits = new Map<string, { maxIdle: number; until: number }>()
  readonly #maxIdle: number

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
   * Connects to a daemon. If the daemon has no free thread, closes idle connections to it and tries
   * again.
   *
   * @param connect - Makes one attempt. It must call `onDial` with each daemon address that it connects
   *   to.
   */
  async connect<Result>(
    connect: (onDial: (address: string) => void) => Promise<Result>,
    signal: AbortSignal,
  ): Promise<Result> {
    let address = ''
    const onDial = (dialled: string): void => {
      address = dialled
      this.#enforceLimit(address)
    }

    for (let delays: number[] = []; ; await pause(delays.shift() ?? 0, signal)) {
      signal.throwIfAborted()
      try {
        return await connect(onDial)
      } catch (error) {
        if (!(error instanceof Busy)) throw error
        if (delays.length > 0) continue
        if (!this.#freeThreads(address)) throw error
        delays = [...RETRY_DELAYS_MS]
      }
    }
  }

  /**
   * Closes some idle connections to a daemon that has no free thread. Returns false if none may be closed.
   */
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

  /**
   * Lists the idle queues whose connections to `address` may be closed. The queues least likely to be
   * reused are first. Queues of proxies that the program created itself are listed only if at least
   * `MANY_CONNECTIONS` such queues are idle.
   */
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
