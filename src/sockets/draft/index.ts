/** The classes of the types of sockets that are drafts in libzmq. Where it was built without them, none can be made. */
export { Datagram } from './datagram.ts'
export { Dish, type DishGroupOptions, Radio, type RadioGroupOptions } from './groups.ts'
export { Peer, Server, type ServerRoutingOptions } from './routed.ts'
export { Channel, Client, Gather, Scatter } from './single.ts'
