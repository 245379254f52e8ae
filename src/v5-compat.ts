/**
 * The API of zeromq.js 5: replace `zeromq/v5-compat` with `czmq/v5-compat`.
 *
 * @module
 */

import { v5 } from './index.ts'

export { capability, createSocket, curveKeypair, proxy, socket, version } from './index.ts'
export * from './v5/constants.ts'

/** The socket class. It can also be called as `Socket.call(this, type)`. */
export const Socket: typeof v5.Socket = v5.Socket
/** A socket, which is an EventEmitter. */
export type Socket = v5.EmitterSocket
/** The name of a socket type. */
export type SocketType = v5.SocketType
/** The settings of the default context. */
export const Context: typeof v5.Context = v5.Context
/** Maps the numbers of monitor events to their names. */
export const events: typeof v5.events = v5.events
/** Maps the short names of options to their numbers. */
export const options: typeof v5.options = v5.options
/** Maps the names of socket types to their numbers. */
export const types: typeof v5.types = v5.types
