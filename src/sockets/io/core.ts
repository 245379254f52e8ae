import type { CzmqError } from '../../common/errors.ts'
import { type IoBackend, ioBackend, type Watcher } from '../../event-loop/index.ts'
import { failure } from '../../guards/failure.ts'
import { abandon, type Handle, onDestroy, onUse, socketOf } from '../../handles/handle.ts'
import type { Label } from '../../raw/io/labelled-frames.ts'
import { descriptorOf, eventsOf, takeCommands, typeOf } from '../../raw/io/socket-state.ts'
import { type Signal, signalOf } from '../../raw/io/thread-safe.ts'
import { closeAtThreadEnd } from '../../raw/threads/thread-end.ts'
import type { Pointer } from '../../raw/types.ts'
import { atEndOfTurn } from './deferred-watching.ts'
import { type ChannelName, channels, type Details, type Identity } from './diagnostics.ts'
import { isThreadSafe, labelled, labelOf } from './draft-types.ts'
import { closedError } from './waiting.ts'

/** How many messages of a socket may go in or out in one turn of the event loop before timers and other I/O get theirs. */
const SOCKET_BUDGET = 512
/** How many of all sockets together that have more to do than a turn allows. */
const THREAD_BUDGET = 4096
/** So many bytes of a large frame count as much as a message: 512 times 1 MiB would hold up a timer for a second. */
export const LARGE = 8192

/** How many sockets of this thread have used up their turn and wait for the next one. */
let throttledSockets = 0

/** What a socket may do in a turn. */
function nextBudget(): number {
  return throttledSockets * SOCKET_BUDGET <= THREAD_BUDGET
    ? SOCKET_BUDGET
    : Math.ceil(THREAD_BUDGET / throttledSockets)
}

/** One direction of a socket. */
export interface WaitQueue {
  /** Whether calls are waiting. */
  readonly waiting: boolean
  /** `zmq.POLLIN` or `zmq.POLLOUT`: what the socket had not when it was last looked at for them; 0 if that says nothing. */
  readonly awaitedEvents?: number
  /** Does what can be done for them without waiting. */
  serve: () => void
  /** The socket is closed: settles them. */
  end: () => void
}

/**
 * Whose the C socket is. Of a `borrowed` one only what is asynchronous ends when it is closed; a `monitor` must not be
 * closed before the socket that it observes, so not by the system when a worker is terminated.
 */
export type Ownership = 'owned' | 'borrowed' | 'monitor'

/**
 * What both directions of an asynchronous socket share: the C socket, the watcher of its descriptor, and the budget of
 * the turn. It never refers to the public socket object, so that this can be collected while the event loop holds on
 * to the core.
 *
 * libzmq's descriptor is edge-triggered: it becomes readable when commands arrive for the socket, and any operation on
 * the socket may take them in. So after every operation {@link Core.servePending} looks again for those that wait.
 *
 * Commands also report peers that have connected or disconnected, and libzmq processes them only when the socket is used. So from
 * {@link Core.watchCommands} on the descriptor is watched all the time, without keeping the process alive.
 */
export class Core {
  readonly handle: Handle<'zsocket'>
  readonly pointer: Pointer
  readonly backend: IoBackend
  /** What the messages of a draft type have besides their one frame; here it is a frame. */
  readonly label: Label | null
  /** What the watcher watches where the socket has no descriptor. */
  readonly #signal: Signal | null
  #watcher: Watcher | null = null
  #queues: WaitQueue[] = []
  #watching = false
  #referenced = false
  #budget = SOCKET_BUDGET
  #isThrottled = false
  #isServeScheduled = false
  #isServing = false
  /** Others have the handle, too, and may set options. */
  isHandleShared = false
  readonly #ownership: Ownership
  readonly #detach: () => void
  /** The public object, which must not be collected while calls wait. */
  #owner: WeakRef<object> | null = null
  #retainedOwner: object | undefined
  /** What the channels call it; null for what is no socket to the program. */
  identity: Identity | null = null
  closed = false
  /** How often the socket was used, by whomever. */
  uses = 0

  constructor(handle: Handle<'zsocket'>, ownership: Ownership = 'owned') {
    this.handle = handle
    this.#ownership = ownership
    this.pointer = socketOf(handle, 'handle')
    const type = typeOf(this.pointer)
    this.label = labelOf(type)
    const loop = ownership === 'borrowed' ? ioBackend() : orDestroy(handle, ioBackend)
    this.backend = labelled(loop, this.label)
    this.#signal = isThreadSafe(type) ? signalFor(this, ownership) : null
    if (ownership === 'owned') closeAtThreadEnd(this.pointer, this.#signal?.poller)
    this.#detach = onDestroy(handle, () => this.#end())
  }

  /** Says which object is kept while calls wait. */
  setOwner(owner: object): void {
    this.#owner = new WeakRef(owner)
  }

  /** Tells those who listen to a channel, as soon as the socket is at rest; ask for `hasSubscribers` before. */
  publish<Name extends ChannelName>(name: Name, details: Details<Name>): void {
    if (!this.identity) return
    const trace = { socket: this.#owner?.deref() ?? null, ...this.identity, ...details }
    queueMicrotask(() => channels[name].publish(trace))
  }

  /** {@link publish} of an error, which it answers. */
  publishError(error: CzmqError): CzmqError {
    if (channels.error.hasSubscribers) this.publish('error', { error })
    return error
  }

  add(direction: WaitQueue): void {
    this.#queues.push(direction)
  }

  /**
   * Asked after everything that is given by the caller, and may run code of his that closes the socket.
   *
   * @throws {@link CzmqError} `EBADF` when it is closed.
   */
  checkOpen(): void {
    if (this.closed) throw closedError()
  }

  /** Takes one message from the turn's budget; false when it is used up. */
  takeBudget(): boolean {
    return this.#budget-- > 0
  }

  /** Large frames use up more: copying and freeing them takes time, and the collector frees between turns only. */
  charge(bytes: number): void {
    if (bytes >= LARGE) this.#budget -= Math.trunc(bytes / LARGE)
  }

  /** Whether more messages may go in or out in this turn. */
  get hasBudget(): boolean {
    return this.#budget > 0
  }

  /** `zmq.POLLIN` and `zmq.POLLOUT`. */
  events(): number {
    return eventsOf(this.pointer)
  }

  /** Sees to it that waiting calls go on when the socket is ready, or in the next turn when the budget is used up. */
  wait(): void {
    if (this.closed) return
    this.#retainedOwner ??= this.#owner?.deref()
    // Made first, because it can fail, and only now there is someone to be told
    this.#watcher ??= this.#newWatcher()
    if (!this.hasBudget) this.#throttle()
    else if (!this.#referenced) this.#watch(this.#watcher)
  }

  /**
   * From now on libzmq processes the commands for the socket as soon as they arrive, also while no call waits. Otherwise a bound
   * subscriber would not send its subscriptions to new publishers, and a router would take a restarted peer for a second one.
   */
  watchCommands(): void {
    if (!this.closed && !this.#watching) atEndOfTurn(this.#startWatcher)
  }

  readonly #startWatcher = (): void => {
    if (this.closed || this.#watching) return
    try {
      this.#watcher ??= this.#newWatcher()
      this.#watcher.start()
      this.#watching = true
    } catch {
      // The socket works all the same, and the next call that waits reports the error
    }
  }

  #newWatcher(): Watcher {
    const descriptor = this.#signal?.descriptor ?? descriptorOf(this.pointer)
    return this.backend.watch(descriptor, () => this.#onReady())
  }

  #watch(watcher: Watcher): void {
    if (!this.#watching) watcher.start()
    watcher.ref()
    this.#watching = true
    this.#referenced = true
  }

  /** The handle for others: calls that wait look again after each use of it. */
  shareHandle(): Handle<'zsocket'> {
    this.isHandleShared = true
    if (!this.closed) onUse(this.handle, () => this.markUsed(null))
    this.watchCommands()
    return this.handle
  }

  /** One direction, or another user, has used the socket: what the others wait for may have come in with it. */
  markUsed(by: WaitQueue | null): void {
    this.uses++
    if (this.#isServeScheduled || this.#isServing) return
    for (const each of this.#queues) {
      if (each === by || !each.waiting) continue
      this.scheduleServe()
      return
    }
  }

  /** {@link servePending}, once for all who ask for it in this turn. */
  scheduleServe(): void {
    if (this.#isServeScheduled) return
    this.#isServeScheduled = true
    queueMicrotask(this.#serveScheduled)
  }

  readonly #serveScheduled = (): void => {
    this.#isServeScheduled = false
    if (!this.closed) this.servePending()
  }

  /** After an operation that may have taken in commands: whoever waits may go on. */
  servePending(): void {
    this.uses++
    this.#isServing = true
    try {
      do {
        for (const each of this.#queues) if (each.waiting) each.serve()
      } while (this.#hasMissedEvent)
    } finally {
      this.#isServing = false
    }
    this.#unrefIfIdle()
  }

  /** Whether the last direction that looked took in what another one waits for: the descriptor will not tell again. */
  get #hasMissedEvent(): boolean {
    if (this.closed || !this.hasBudget) return false
    const waiting = this.#queues.filter((each) => each.waiting)
    if (waiting.length < 2) return false
    const missing = waiting.reduce((sum, each) => sum | (each.awaitedEvents ?? 0), 0)
    return missing !== 0 && (this.events() & missing) !== 0
  }

  /** Closes the socket unless it is borrowed, and settles everything that waits. */
  close(): void {
    if (this.#ownership !== 'borrowed') this.handle.destroy()
    else if (!this.closed) {
      onUse(this.handle, null)
      this.#detach()
      this.#end()
    }
  }

  /** {@link close}, because nobody refers to the public object any more. */
  abandon(): void {
    if (this.#ownership === 'owned') abandon(this.handle)
    else this.close()
  }

  #end(): void {
    this.closed = true
    this.#watcher?.close()
    this.#signal?.end()
    this.#retainedOwner = undefined
    for (const each of this.#queues) each.end()
    if (channels.close.hasSubscribers) this.publish('close', {})
  }

  #onReady(): void {
    if (this.closed) return
    this.#budget = nextBudget()
    this.#signal?.clear()
    if (this.#queues.some((each) => each.waiting)) this.servePending()
    else if (!takeCommands(this.pointer)) this.#stop()
  }

  /** An immediate comes after timers and I/O have had their turn. */
  #throttle(): void {
    if (this.#isThrottled) return
    this.#isThrottled = true
    throttledSockets++
    setImmediate(() => {
      this.#isThrottled = false
      this.#budget = nextBudget()
      throttledSockets--
      if (!this.closed) this.servePending()
    })
  }

  /** No call waits any more: the descriptor is still watched, but does not keep the process alive. */
  #unrefIfIdle(): void {
    if (this.closed || this.#queues.some((each) => each.waiting)) return
    this.#retainedOwner = undefined
    if (!this.#referenced) return
    this.#referenced = false
    this.#watcher?.unref()
  }

  /** The context was terminated: libzmq processes no more commands, so the descriptor would stay readable. */
  #stop(): void {
    this.#watching = false
    this.#watcher?.stop()
  }
}

/** Without a way to wait there is no socket. */
function orDestroy<Result>(handle: Handle<'zsocket'>, make: () => Result): Result {
  try {
    return make()
  } catch (error) {
    handle.destroy()
    throw error
  }
}

function signalFor({ handle, pointer }: Core, ownership: Ownership): Signal {
  const make = (): Signal => {
    const signal = signalOf(pointer)
    if (!signal) throw failure('zmq_poller_add')
    return signal
  }
  return ownership === 'borrowed' ? make() : orDestroy(handle, make)
}
