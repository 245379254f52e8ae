import type { CzmqError } from '../../common/errors.ts'
import { type EventLoop, eventLoop, type Watcher } from '../../event-loop/index.ts'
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
const TURN = 512
/** How many of all sockets together that have more to do than a turn allows. */
const TURN_OF_ALL = 4096
/** So many bytes of a large frame count as much as a message: 512 times 1 MiB would hold up a timer for a second. */
export const LARGE = 8192

/** How many sockets of this thread have used up their turn and wait for the next one. */
let crowd = 0

/** What a socket may do in a turn. */
function share(): number {
  return crowd * TURN <= TURN_OF_ALL ? TURN : Math.ceil(TURN_OF_ALL / crowd)
}

/** One direction of a socket. */
export interface Direction {
  /** Whether calls are waiting. */
  readonly waiting: boolean
  /** `zmq.POLLIN` or `zmq.POLLOUT`: what the socket had not when it was last looked at for them; 0 if that says nothing. */
  readonly missing?: number
  /** Does what can be done for them without waiting. */
  advance: () => void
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
 * the socket may take them in. So after every operation {@link Core.kick} looks again for those that wait.
 *
 * Commands also report peers that have connected or disconnected, and libzmq processes them only when the socket is used. So from
 * {@link Core.attend} on the descriptor is watched all the time, without keeping the process alive.
 */
export class Core {
  readonly handle: Handle<'zsocket'>
  readonly pointer: Pointer
  readonly loop: EventLoop
  /** What the messages of a draft type have besides their one frame; here it is a frame. */
  readonly label: Label | null
  /** What the watcher watches where the socket has no descriptor. */
  readonly #signal: Signal | null
  #watcher: Watcher | null = null
  #directions: Direction[] = []
  #watching = false
  #referenced = false
  #left = TURN
  #continues = false
  #touched = false
  #kicking = false
  /** Others have the handle, too, and may set options. */
  isLent = false
  readonly #ownership: Ownership
  readonly #detach: () => void
  /** The public object, which must not be collected while calls wait. */
  #owner: WeakRef<object> | null = null
  #held: object | undefined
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
    const loop = ownership === 'borrowed' ? eventLoop() : orDestroy(handle, eventLoop)
    this.loop = labelled(loop, this.label)
    this.#signal = isThreadSafe(type) ? signalFor(this, ownership) : null
    if (ownership === 'owned') closeAtThreadEnd(this.pointer, this.#signal?.poller)
    this.#detach = onDestroy(handle, () => this.#end())
  }

  /** Says which object is kept while calls wait. */
  belongTo(owner: object): void {
    this.#owner = new WeakRef(owner)
  }

  /** Tells those who listen to a channel, as soon as the socket is at rest; ask for `hasSubscribers` before. */
  tell<Name extends ChannelName>(name: Name, details: Details<Name>): void {
    if (!this.identity) return
    const trace = { socket: this.#owner?.deref() ?? null, ...this.identity, ...details }
    queueMicrotask(() => channels[name].publish(trace))
  }

  /** {@link tell} of an error, which it answers. */
  failed(error: CzmqError): CzmqError {
    if (channels.error.hasSubscribers) this.tell('error', { error })
    return error
  }

  add(direction: Direction): void {
    this.#directions.push(direction)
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
  spend(): boolean {
    return this.#left-- > 0
  }

  /** Large frames use up more: copying and freeing them takes time, and the collector frees between turns only. */
  charge(bytes: number): void {
    if (bytes >= LARGE) this.#left -= Math.trunc(bytes / LARGE)
  }

  /** Whether more messages may go in or out in this turn. */
  get hasBudget(): boolean {
    return this.#left > 0
  }

  /** `zmq.POLLIN` and `zmq.POLLOUT`. */
  events(): number {
    return eventsOf(this.pointer)
  }

  /** Sees to it that waiting calls go on when the socket is ready, or in the next turn when the budget is used up. */
  wait(): void {
    if (this.closed) return
    this.#held ??= this.#owner?.deref()
    // Made first, because it can fail, and only now there is someone to be told
    this.#watcher ??= this.#newWatcher()
    if (!this.hasBudget) this.#continue()
    else if (!this.#referenced) this.#watch(this.#watcher)
  }

  /**
   * From now on libzmq processes the commands for the socket as soon as they arrive, also while no call waits. Otherwise a bound
   * subscriber would not send its subscriptions to new publishers, and a router would take a restarted peer for a second one.
   */
  attend(): void {
    if (!this.closed && !this.#watching) atEndOfTurn(this.#attend)
  }

  readonly #attend = (): void => {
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
    return this.loop.watch(descriptor, () => this.#ready())
  }

  #watch(watcher: Watcher): void {
    if (!this.#watching) watcher.start()
    watcher.ref()
    this.#watching = true
    this.#referenced = true
  }

  /** The handle for others: calls that wait look again after each use of it. */
  lend(): Handle<'zsocket'> {
    this.isLent = true
    if (!this.closed) onUse(this.handle, () => this.touched(null))
    this.attend()
    return this.handle
  }

  /** One direction, or another user, has used the socket: what the others wait for may have come in with it. */
  touched(by: Direction | null): void {
    this.uses++
    if (this.#touched || this.#kicking) return
    for (const each of this.#directions) {
      if (each === by || !each.waiting) continue
      this.kickSoon()
      return
    }
  }

  /** {@link kick}, once for all who ask for it in this turn. */
  kickSoon(): void {
    if (this.#touched) return
    this.#touched = true
    queueMicrotask(this.#afterTouch)
  }

  readonly #afterTouch = (): void => {
    this.#touched = false
    if (!this.closed) this.kick()
  }

  /** After an operation that may have taken in commands: whoever waits may go on. */
  kick(): void {
    this.uses++
    this.#kicking = true
    try {
      do {
        for (const each of this.#directions) if (each.waiting) each.advance()
      } while (this.#hasChanged)
    } finally {
      this.#kicking = false
    }
    this.#rest()
  }

  /** Whether the last direction that looked took in what another one waits for: the descriptor will not tell again. */
  get #hasChanged(): boolean {
    if (this.closed || !this.hasBudget) return false
    const waiting = this.#directions.filter((each) => each.waiting)
    if (waiting.length < 2) return false
    const missing = waiting.reduce((sum, each) => sum | (each.missing ?? 0), 0)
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
    this.#held = undefined
    for (const each of this.#directions) each.end()
    if (channels.close.hasSubscribers) this.tell('close', {})
  }

  #ready(): void {
    if (this.closed) return
    this.#left = share()
    this.#signal?.clear()
    if (this.#directions.some((each) => each.waiting)) this.kick()
    else if (!takeCommands(this.pointer)) this.#stop()
  }

  /** An immediate comes after timers and I/O have had their turn. */
  #continue(): void {
    if (this.#continues) return
    this.#continues = true
    crowd++
    setImmediate(() => {
      this.#continues = false
      this.#left = share()
      crowd--
      if (!this.closed) this.kick()
    })
  }

  /** No call waits any more: the descriptor is still watched, but does not keep the process alive. */
  #rest(): void {
    if (this.closed || this.#directions.some((each) => each.waiting)) return
    this.#held = undefined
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
