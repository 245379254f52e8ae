/**
 * The draft sockets, exported as in zeromq.js: `zeromq/draft` becomes `czmq/draft`. They are the same classes as those of
 * `czmq`.
 *
 * @module
 */
export {
  Channel,
  Client,
  Datagram,
  Dish,
  type DishGroupOptions,
  Gather,
  Peer,
  Radio,
  type RadioGroupOptions,
  Scatter,
  Server,
  type ServerRoutingOptions,
} from './index.ts'
