/**
 * The draft sockets, exported as in zeromq.js: replace `zeromq/draft` with `czmq/draft`. `czmq` exports the
 * same classes.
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
