// Runs, polls, the clients of an agent and the program itself share one `Device` object and its session. This
// file attributes each call to its caller, and closes a session only when its last user has finished.

import { AsyncLocalStorage } from 'node:async_hooks'
import type { Connection } from './connection.ts'
import { type Caller, createCaller } from './continuity.ts'
import { Queue } from './queue.ts'

/**
 * Attributes the calls that a function makes on one device to a caller. `queue` identifies the device, and is
 * set to null once the function has finished.
 */
interface Scope {
  queue: CallQueue | null
  readonly caller: Caller
  readonly isTemporary: boolean
}

/**
 * Tracks one run or poll while it uses a device. Any session state that the run or poll sets can be discarded
 * after `end`.
 */
export interface TemporaryUse {
  /** Runs a function that calls the device. */
  run<T>(work: () => Promise<T>): Promise<T>
  /**
   * Like `run`, for a function that makes all its calls before its first `await`. This method avoids
   * `AsyncLocalStorage`, which slows down every promise of the process before Node.js 24.
   */
  runImmediate<T>(work: () => Promise<T>): Promise<T>
  /**
   * Whether this run or poll has opened the session and made a trial commit that is still pending. Closing
   * the session would roll that commit back.
   */
  readonly hasLeftTrial: boolean
  /** Whether this run or poll has called the device. */
  readonly hasCalled: boolean
  /**
   * Records that this run or poll has finished. If a run or poll opened the session, the last of them to
   * finish closes it, unless another caller relies on the session's state.
   */
  end(): Promise<void>
}

const scopes = new AsyncLocalStorage<Scope>()
let scopeCount = 0
/**
 * The queue of each device. The queue is not a member of `Device`, because only inventories, agents and the
 * command line need it.
 */
const queues = new WeakMap<object, CallQueue>()

/** Runs the calls of a device in order, each on behalf of its caller. */
export class CallQueue {
  readonly connection: Connection
  readonly #queue: Queue
  readonly #program = createCaller()
  /** The scope of the function that `runImmediate` is calling. */
  #immediateScope: Scope | undefined
  #useCount = 0
  #isSessionTemporary = false
  /**
   * Identifies the latest session state that a caller other than a run or poll has set, by its
   * `SessionStateTracker.epoch`. If the session still has that state when the last run or poll finishes, the
   * session stays open.
   */
  #keptEpoch = ''

  constructor(connection: Connection) {
    this.connection = connection
    this.#queue = new Queue(connection.name)
  }

  run<T>(call: () => Promise<T>, signal?: AbortSignal): Promise<T> {
    const scope = this.#immediateScope ?? scopes.getStore()
    const { caller, isTemporary } =
      scope?.queue === this ? scope : { caller: this.#program, isTemporary: false }
    const tracker = this.connection.stateTracker
    return this.#queue.run(async () => {
      try {
        return await tracker.trackCall(caller, call)
      } finally {
        if (!isTemporary && caller.state !== null && caller.epoch === tracker.epoch)
          this.#keptEpoch = tracker.epoch
      }
    }, signal)
  }

  /** Runs `work`, and attributes its calls on this device to `caller`. */
  runAs<T>(caller: Caller, work: () => Promise<T>): Promise<T> {
    return runInScope({ queue: this, caller, isTemporary: false }, work)
  }

  beginUse(): TemporaryUse {
    const connection = this.connection
    const caller = createCaller()
    let hasOpened = false
    this.#useCount++
    const beginScope = (): Scope => {
      if (connection.mode === null) hasOpened = this.#isSessionTemporary = true
      return { queue: this, caller, isTemporary: true }
    }
    return {
      run: (work) => runInScope(beginScope(), work),
      runImmediate: (work) => {
        this.#immediateScope = beginScope()
        try {
          return work()
        } finally {
          this.#immediateScope = undefined
        }
      },
      get hasLeftTrial() {
        return hasOpened && caller.state !== null && connection.trial.isHeld
      },
      get hasCalled() {
        return caller.epoch !== ''
      },
      end: async () => {
        if (--this.#useCount === 0 && this.#isSessionTemporary)
          await this.#queue.run(() => this.#closeIfUnused())
      },
    }
  }

  async #closeIfUnused(): Promise<void> {
    if (this.#useCount > 0 || !this.#isSessionTemporary) return
    const { epoch, state } = this.connection.stateTracker
    this.#isSessionTemporary = false
    if (state === null || epoch !== this.#keptEpoch) await this.connection.close()
  }
}

async function runInScope<T>(scope: Scope, work: () => Promise<T>): Promise<T> {
  scopeCount++
  try {
    return await scopes.run(scope, work)
  } finally {
    scope.queue = null
    if (--scopeCount === 0) scopes.disable()
  }
}

/** Registers a device's queue for {@link queueOf}. */
export function registerQueue(device: object, queue: CallQueue): void {
  queues.set(device, queue)
}

export function queueOf(device: object): CallQueue {
  const queue = queues.get(device)
  if (queue === undefined) throw new TypeError('This object was not created by device()')
  return queue
}
