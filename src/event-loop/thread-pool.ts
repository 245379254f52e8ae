import { getEnvironmentData, setEnvironmentData } from 'node:worker_threads'

/**
 * Every `poll(2)` takes one of the few threads that libuv has for the whole process, and that files, names and
 * cryptography need, too. So the threads of the process tell each other when they have taken one. One of libuv's is left
 * to others: who would take that waits in it only while messages keep coming, and else looks now and then.
 *
 * With eight waiting workers, `fs.stat` took 330 ms without this, and takes 0.2 ms with it. Shorter calls of `poll(2)` for all threads would
 * take 9% of a CPU core instead of 3%, and only get `fs.stat` to 11 ms.
 */

/** Milliseconds of one `poll(2)` at most: a worker that is terminated waits for its end. */
const LONG = 200
/** The same in the thread that is left to others; and the first pause between two looks. */
const SHORT = 20
/** The longest pause. It costs a message that comes after a while up to that time. */
const LONGEST_PAUSE = 100

/** How many threads can be told apart. More than that share places, and still are more than libuv has. */
const SLOTS = 64
/** Where the times begin, behind the number of places that were taken. */
const TIMES = 8

/** What the threads share. */
export function newPool(): SharedArrayBuffer {
  return new SharedArrayBuffer(TIMES + SLOTS * 8)
}

/** How a thread waits next: in a thread of libuv's, or by a pause after which it looks. */
export interface WaitPlan {
  readonly inPool: boolean
  readonly milliseconds: number
}

/** One thread among those that wait. */
export class PoolUser {
  /** When each thread has taken one of libuv's; 0 when it has none. */
  readonly #times: Float64Array
  readonly #slot: number
  /** How many threads libuv has. */
  readonly #threads: number
  /** 0 as long as messages keep coming. */
  #pause = 0

  constructor(pool: SharedArrayBuffer, threads: number) {
    this.#times = new Float64Array(pool, TIMES)
    this.#slot = Atomics.add(new Int32Array(pool), 0, 1) % SLOTS
    this.#threads = threads
  }

  /** Begins to wait. */
  begin(now = Date.now()): WaitPlan {
    this.#times[this.#slot] = 0
    // A worker that was terminated cannot say that it waits no more
    const taken = this.#times.reduce((sum, each) => (now - each <= 2 * LONG ? sum + 1 : sum), 0)
    const isScarce = taken >= this.#threads - 1
    if (isScarce && this.#pause > 0) return { inPool: false, milliseconds: this.#pause }
    this.#times[this.#slot] = now
    return { inPool: true, milliseconds: isScarce ? SHORT : LONG }
  }

  /** Has waited; says whether something came. */
  end(came: boolean): void {
    this.#times[this.#slot] = 0
    this.#pause = came ? 0 : Math.min(this.#pause * 2 || SHORT, LONGEST_PAUSE)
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

/** This thread. */
export function poolUser(): PoolUser {
  user ??= new PoolUser(pool, Number(process.env.UV_THREADPOOL_SIZE) || 4)
  return user
}
