/**
 * The classes of libzmq's draft socket types. Their constructors throw if libzmq was built without drafts.
 */
export { Datagram } from './datagram.ts'
export { Dish, type DishGroupOptions, Radio, type RadioGroupOptions } from './groups.ts'
export { Peer, Server, type ServerRoutingOptions } from './routed.ts'
export { Channel, Client, Gather, Scatter } from './single.ts'
