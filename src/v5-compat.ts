/**
 * The API of zeromq.js 5: `zeromq/v5-compat` becomes `czmq/v5-compat`.
 *
 * @module
 */

import { v5 } from './index.ts'

export { capability, createSocket, curveKeypair, proxy, socket, version } from './index.ts'
export * from './v5/constants.ts'

/** The class of the sockets. It can also be called as `Socket.call(this, type)`. */
export const Socket: typeof v5.Socket = v5.Socket
/** A socket, which is an EventEmitter. */
export type Socket = v5.EmitterSocket
/** The name of a socket type. */
export type SocketType = v5.SocketType
/** The settings of the default context. */
export const Context: typeof v5.Context = v5.Context
/** The names of the monitor's events, by their numbers. */
export const events: typeof v5.events = v5.events
/** The numbers of the options, by their short names. */
export const options: typeof v5.options = v5.options
/** The numbers of the socket types, by their names. */
export const types: typeof v5.types = v5.types
