import { checkAwaited } from '../common/options.ts'
import { type ConcreteClass, classOf, registerSocketClass } from './base/class-table.ts'
import * as classes from './classes/index.ts'
import { Context } from './context/index.ts'
import * as draft from './draft/index.ts'
import type { SocketOptions } from './mixins/constructor-options.ts'
import { SocketType } from './socket-types.ts'

/** The socket classes by name. */
export interface SocketClasses {
  /** The class of `ZMQ_PAIR` sockets. */
  Pair: typeof classes.Pair
  /** The class of `ZMQ_PUB` sockets. */
  Publisher: typeof classes.Publisher
  /** The class of `ZMQ_SUB` sockets. */
  Subscriber: typeof classes.Subscriber
  /** The class of `ZMQ_REQ` sockets. */
  Request: typeof classes.Request
  /** The class of `ZMQ_REP` sockets. */
  Reply: typeof classes.Reply
  /** The class of `ZMQ_DEALER` sockets. */
  Dealer: typeof classes.Dealer
  /** The class of `ZMQ_ROUTER` sockets. */
  Router: typeof classes.Router
  /** The class of `ZMQ_PULL` sockets. */
  Pull: typeof classes.Pull
  /** The class of `ZMQ_PUSH` sockets. */
  Push: typeof classes.Push
  /** The class of `ZMQ_XPUB` sockets. */
  XPublisher: typeof classes.XPublisher
  /** The class of `ZMQ_XSUB` sockets. */
  XSubscriber: typeof classes.XSubscriber
  /** The class of `ZMQ_STREAM` sockets. */
  Stream: typeof classes.Stream
  /** The class of `ZMQ_SERVER` sockets. */
  Server: typeof draft.Server
  /** The class of `ZMQ_CLIENT` sockets. */
  Client: typeof draft.Client
  /** The class of `ZMQ_RADIO` sockets. */
  Radio: typeof draft.Radio
  /** The class of `ZMQ_DISH` sockets. */
  Dish: typeof draft.Dish
  /** The class of `ZMQ_GATHER` sockets. */
  Gather: typeof draft.Gather
  /** The class of `ZMQ_SCATTER` sockets. */
  Scatter: typeof draft.Scatter
  /** The class of `ZMQ_DGRAM` sockets. */
  Datagram: typeof draft.Datagram
  /** The class of `ZMQ_PEER` sockets. */
  Peer: typeof draft.Peer
  /** The class of `ZMQ_CHANNEL` sockets. */
  Channel: typeof draft.Channel
}

/** Maps each socket type to its class. */
export type SocketByType = {
  [Name in keyof typeof SocketType as (typeof SocketType)[Name]]: InstanceType<SocketClasses[Name]>
}

const classesByName: Partial<Record<string, ConcreteClass>> = { ...classes, ...draft } satisfies SocketClasses
for (const [name, type] of Object.entries(SocketType)) {
  const socketClass = classesByName[name]
  if (socketClass) registerSocketClass(type, socketClass)
}

declare module './context/index.ts' {
  interface SocketFactory {
    /**
     * Creates a socket of the given type in this context: `context.socket(zmq.PUSH)` returns a {@link Push}.
     *
     * @param options - The options for the class's constructor.
     * @throws {@link CzmqError} `ERR_CZMQ_SOCKET_TYPE` for a number that is not a socket type, `EMFILE`.
     */
    socket<T extends keyof SocketByType>(
      type: T,
      options?: Omit<SocketOptions<SocketByType[T]>, 'context'>,
    ): SocketByType[T]
  }
}

Object.defineProperty(Context.prototype, 'socket', {
  configurable: true,
  writable: true,
  value: function socket(this: Context, type: unknown, options?: object): object {
    const Class = classOf(type)
    checkAwaited('options', options)
    return new Class({ ...options, context: this })
  },
})
