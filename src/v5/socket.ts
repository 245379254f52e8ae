import { EventEmitter } from 'node:events'
import { CzmqError, invalidType } from '../common/errors.ts'
import { checkAwaited } from '../common/options.ts'
import { queueMicrotask } from '../common/timers.ts'
import { type Binding, createBinding, createOutgoing, type Outgoing } from './binding.ts'
import { ZMQ_SNDMORE, ZMQ_SUBSCRIBE, ZMQ_UNSUBSCRIBE } from './constants.ts'
import { type Callback, useBareMessage } from './errors.ts'
import { getOption, type Option, type OptionValue, options } from './options.ts'
import type { OptionProperties } from './properties.ts'
import { type SocketType, State } from './state.ts'

/**
 * The key of a socket's state. A private field would not work, because `Socket.call(this, type)` cannot add
 * one to an object.
 */
const STATE = Symbol('state')

/**
 * A socket of zeromq.js 5. It emits `message` with one Buffer for each frame, `error`, `bind` and `unbind`,
 * and further events after {@link monitor}. A socket that can receive keeps the process alive until it is
 * closed.
 */
export class EmitterSocket extends EventEmitter {
  // biome-ignore lint/suspicious/noExplicitAny: programs for version 5 add properties, as the types of zeromq.js allow
  [property: string]: any
  /** The name of the socket's type. */
  declare type: SocketType
  /**
   * Stands in for the native socket of zeromq.js 5. It has only the members that other packages use, such as
   * `state`.
   */
  declare _zmq: Binding
  /**
   * Stands in for the send queue of zeromq.js 5. Its `length` is the number of messages that {@link send} has
   * queued and not yet passed to libzmq.
   */
  declare _outgoing: Outgoing
  declare private [STATE]: State

  /** @throws TypeError `ERR_INVALID_ARG_VALUE` for a type that does not exist. */
  constructor(type: SocketType) {
    super()
    initialise(this, type)
  }

  /** Whether the socket was closed. */
  get closed(): boolean {
    return this[STATE].socket.closed
  }

  /**
   * Listens on an address, then emits `bind`. A failure is passed to the callback; without one, it is emitted
   * as `error`.
   */
  bind(address: string, callback?: Callback): this {
    const checked = optionalCallback(callback)
    return reportOutcome(this, this[STATE].socket.bind(address), ['bind', address], checked)
  }

  /** Stops listening on an address, then emits `unbind`. Failures are reported as by {@link bind}. */
  unbind(address: string, callback?: Callback): this {
    const checked = optionalCallback(callback)
    return reportOutcome(this, this[STATE].socket.unbind(address), ['unbind', address], checked)
  }

  /** Listens on an address, or throws. */
  bindSync(address: string): this {
    return callWithBareErrors(this, () => this[STATE].socket.bindSync(address))
  }

  /** Stops listening on an address, or throws. */
  unbindSync(address: string): this {
    return callWithBareErrors(this, () => this[STATE].socket.unbindSync(address))
  }

  /** Connects to an address, in the background. */
  connect(address: string): this {
    return callWithBareErrors(this, () => this[STATE].socket.connect(address))
  }

  /** Ends the connections to an address. */
  disconnect(address: string): this {
    return callWithBareErrors(this, () => this[STATE].socket.disconnect(address))
  }

  /**
   * Sends a frame, or an array of frames; values that are not bytes become strings. It never waits: a message
   * that cannot be sent yet is copied and queued, without a limit.
   *
   * @param flags - With `ZMQ_SNDMORE`, the next call continues the message.
   * @param callback - Called when libzmq has taken the message, which may be during this call. Without it, a
   *   failure is emitted as `error`.
   * @throws {@link CzmqError} `ENOTSUP` for a `pull` or `sub` socket; a failure that has neither a callback
   *   nor a listener.
   */
  send(message: unknown, flags?: number | null, callback?: Callback): this {
    const { queue } = this[STATE]
    if (!queue) throw new CzmqError('ENOTSUP', `A ${this.type} socket cannot send`)
    if (typeof flags === 'number' && (flags & ZMQ_SNDMORE) !== 0)
      queue.append(message, optionalCallback(callback))
    else queue.send(message, optionalCallback(typeof flags === 'function' ? flags : callback))
    return this
  }

  /** Returns the frames of the next message, or `null` if there is none. That message is not emitted. */
  read(): Buffer[] | null {
    return this[STATE].reader?.read() ?? null
  }

  /** Subscribes to the messages that begin with a prefix. */
  subscribe(prefix: string | Uint8Array = ''): this {
    return this.setsockopt(ZMQ_SUBSCRIBE, prefix)
  }

  /** Ends a subscription. */
  unsubscribe(prefix: string | Uint8Array = ''): this {
    return this.setsockopt(ZMQ_UNSUBSCRIBE, prefix)
  }

  /** Stops emitting and sending messages until {@link resume}. */
  pause(): this {
    this[STATE].isPaused = true
    return this
  }

  /** Continues after {@link pause}. */
  resume(): this {
    this[STATE].isPaused = false
    return this
  }

  /** Makes the socket keep the process alive until it is closed. */
  ref(): this {
    this[STATE].hasRef = true
    return this
  }

  /** Lets the process exit although the socket is open. */
  unref(): this {
    this[STATE].hasRef = false
    return this
  }

  /**
   * Emits `connect`, `connect_delay`, `connect_retry`, `listen`, `bind_error`, `accept`, `accept_error`,
   * `close`, `close_error` and `disconnect`, each with `(value, address, error)`. Events are emitted as they
   * happen, so the arguments have no effect.
   */
  monitor(_interval?: number, _count?: number): this {
    this[STATE].monitor()
    return this
  }

  /** Stops emitting the events of {@link monitor}. */
  unmonitor(): this {
    this[STATE].unmonitor()
    return this
  }

  /** Sets an option. */
  setsockopt(option: Option, value: OptionValue): this {
    return callWithBareErrors(this, () => this[STATE].setOption(option, value))
  }

  /**
   * Returns an option: a number, which is 0 or 1 for a flag, or a string, which is `null` if it is not set.
   */
  // biome-ignore lint/suspicious/noExplicitAny: programs pass the result on without narrowing it
  getsockopt(option: Option): any {
    return getOption(this[STATE].socket, option)
  }

  /**
   * Closes the socket. Queued messages are still delivered within the `linger`. If they have no connection to wait for,
   * their callbacks receive an error, and those without a callback count as lost.
   */
  close(): this {
    this[STATE].close()
    return this
  }
}
export interface EmitterSocket extends OptionProperties {}

for (const [name, option] of Object.entries(options)) {
  Object.defineProperty(EmitterSocket.prototype, name, {
    configurable: true,
    get(this: EmitterSocket): unknown {
      return this.getsockopt(option)
    },
    set(this: EmitterSocket, value: OptionValue): void {
      this.setsockopt(option, value)
    },
  })
}

/**
 * The class of the sockets. It can also be called as `Socket.call(this, type)`, for inheritance without
 * `class`.
 */
export const Socket: typeof EmitterSocket = new Proxy(EmitterSocket, {
  apply(_, socket: unknown, [type]: [SocketType]): void {
    if (!(socket instanceof EmitterSocket))
      throw invalidType('this', 'an object that inherits from Socket', socket)
    Reflect.apply(EventEmitter, socket, [])
    initialise(socket, type)
  },
})
EmitterSocket.prototype.constructor = Socket

function initialise(socket: EmitterSocket, type: SocketType): void {
  const state = new State(type, socket)
  Object.defineProperties(socket, {
    [STATE]: { value: state },
    _zmq: { value: createBinding(state), writable: true, configurable: true },
    _outgoing: { value: createOutgoing(state), writable: true, configurable: true },
  })
  socket.type = type
}

function optionalCallback(value: unknown): Callback | undefined {
  if (value === undefined || value === null) return undefined
  if (typeof value !== 'function') throw invalidType('callback', 'a function', value)
  return value as Callback
}

function callWithBareErrors<S>(socket: S, call: () => void): S {
  try {
    call()
  } catch (error) {
    throw useBareMessage(error)
  }
  return socket
}

/**
 * Reports the outcome of `bind` or `unbind`. The callback runs outside the promise chain, so that an
 * exception in it is an uncaught exception.
 */
function reportOutcome<S extends EmitterSocket>(
  socket: S,
  call: Promise<unknown>,
  event: [name: string, address: string],
  callback: Callback | undefined,
): S {
  const succeed = (): void => {
    socket.emit(...event)
    callback?.call(socket)
  }
  const fail = (error: Error): unknown =>
    callback ? callback.call(socket, error) : socket.emit('error', error)

  const state: State = Reflect.get(socket, STATE)
  const finish = (report: () => void): void =>
    queueMicrotask(() => {
      state.pendingCalls--
      report()
    })

  state.pendingCalls++
  call.then(
    () => finish(succeed),
    (error: unknown) => finish(() => fail(useBareMessage(error))),
  )
  return socket
}

/**
 * Creates a socket with the API of zeromq.js 5.
 *
 * @param properties - Assigned to the socket: options by their short names, or properties of your own.
 * @throws TypeError `ERR_INVALID_ARG_VALUE` for a type that does not exist.
 * @example
 * ```ts
 * const feed = createSocket('pub', { linger: 0 })
 * feed.bindSync('tcp://127.0.0.1:*').send(['sky', 'clear']).close()
 * ```
 */
export function createSocket(
  type: SocketType,
  properties?: Partial<OptionProperties> & Record<string, unknown>,
): EmitterSocket {
  checkAwaited('properties', properties)
  const socket = new EmitterSocket(type)
  try {
    return Object.assign(socket, properties)
  } catch (error) {
    socket.close()
    throw error
  }
}
