import { getEnvironmentData, setEnvironmentData } from 'node:worker_threads'

/**
 * Each `poll(2)` occupies one thread of libuv's process-wide pool, which files, DNS and cryptography also
 * need. So the JavaScript threads record in shared memory when they occupy one. The last free pool thread is
 * used only while messages keep arriving; otherwise the JavaScript thread checks its descriptors on a timer.
 *
 * With eight waiting workers, `fs.stat` takes 0.2 ms with this and 330 ms without. Shorter timeouts for all
 * threads would take 9% of a CPU core instead of 3%, and `fs.stat` would still take 11 ms.
 */

/** The timeout of `poll(2)` in milliseconds. Terminating a worker can take this long. */
const LONG = 200
/** The timeout in the last free pool thread, and the first pause between two checks. */
const SHORT = 20
/** The longest pause between two checks. A message after an idle period can be delayed by this much. */
const LONGEST_PAUSE = 100

/**
 * The number of slots for JavaScript threads. Further threads share slots, which is harmless: the pool is
 * smaller.
 */
const SLOTS = 64
/** The byte offset of the slots, after the counter of assigned slots. */
const TIMES = 8

/** Creates the memory that the threads share. */
export function newPool(): SharedArrayBuffer {
  return new SharedArrayBuffer(TIMES + SLOTS * 8)
}

/** How a thread waits next: by `poll(2)` in the pool, or by a timer. */
export interface WaitPlan {
  readonly inPool: boolean
  readonly milliseconds: number
}

/** One JavaScript thread's share of the pool. */
export class PoolUser {
  /** The time at which each JavaScript thread occupied a pool thread; 0 if it occupies none. */
  readonly #times: Float64Array
  readonly #slot: number
  /** The size of libuv's pool. */
  readonly #threads: number
  /** The current pause in milliseconds; 0 while messages keep arriving. */
  #pause = 0

  constructor(pool: SharedArrayBuffer, threads: number) {
    this.#times = new Float64Array(pool, TIMES)
    this.#slot = Atomics.add(new Int32Array(pool), 0, 1) % SLOTS
    this.#threads = threads
  }

  /** Starts a wait, and returns how to carry it out. */
  begin(now = Date.now()): WaitPlan {
    this.#times[this.#slot] = 0
    // Old entries are ignored, because a terminated worker cannot clear its slot
    const taken = this.#times.reduce((sum, each) => (now - each <= 2 * LONG ? sum + 1 : sum), 0)
    const isScarce = taken >= this.#threads - 1
    if (isScarce && this.#pause > 0) return { inPool: false, milliseconds: this.#pause }
    this.#times[this.#slot] = now
    return { inPool: true, milliseconds: isScarce ? SHORT : LONG }
  }

  /** Ends a wait; `wasReady` is whether a descriptor became ready. */
  end(wasReady: boolean): void {
    this.#times[this.#slot] = 0
    this.#pause = wasReady ? 0 : Math.min(this.#pause * 2 || SHORT, LONGEST_PAUSE)
  }
}

const KEY = 'czmq:thread-pool'
const pool = find()
let user: PoolUser | undefined

function find(): SharedArrayBuffer {
  const inherited = getEnvironmentData(KEY)
  if (inherited instanceof SharedArrayBuffer) return inherited
  const made = newPool()
  setEnvironmentData(KEY, made as never)
  return made
}

/** Returns the instance for this thread. */
export function poolUser(): PoolUser {
  user ??= new PoolUser(pool, Number(process.env.UV_THREADPOOL_SIZE) || 4)
  return user
}
