/**
 * The API of zeromq.js 5, on top of the asynchronous sockets. `czmq/v5-compat` exports it under the usual
 * names.
 *
 * @module
 */

import { CzmqError, illegalConstructor, invalidType } from '../common/errors.ts'
import { curveKeyPair } from '../info/capability.ts'
import { context } from '../sockets/context/index.ts'
import { hasCode } from './errors.ts'
import { EmitterSocket } from './socket.ts'

export type { Binding, Outgoing } from './binding.ts'
export type { Callback } from './errors.ts'
export { events } from './monitor.ts'
export {
  type Option,
  type OptionValue,
  options,
} from './options.ts'
export type { OptionProperties } from './properties.ts'
export { createSocket, type EmitterSocket, Socket } from './socket.ts'
export { type SocketType, types } from './state.ts'

/**
 * Settings that were made after the first socket was created. They have no effect, but version 5 still
 * accepts and returns them.
 */
const ignoredSettings: { ioThreads?: number; maxSockets?: number } = {}

function setContextOption(name: keyof typeof ignoredSettings, value: number): void {
  try {
    context[name] = value
    delete ignoredSettings[name]
  } catch (error) {
    if (!hasCode(error, 'EBUSY')) throw error
    ignoredSettings[name] = value
    process.emitWarning(`Setting ${name} has no effect after the first socket was created`, {
      code: 'CZMQ_LATE_CONTEXT_OPTION',
    })
  }
}

/**
 * The settings of the default context. After the first socket, a change has no effect and causes a warning.
 */
export class Context {
  private constructor() {
    throw illegalConstructor('The sockets of version 5 always use the default context')
  }

  /** Returns the number of I/O threads. */
  static getMaxThreads(): number {
    return ignoredSettings.ioThreads ?? context.ioThreads
  }

  /** Sets the number of I/O threads. */
  static setMaxThreads(value: number): void {
    setContextOption('ioThreads', value)
  }

  /** Returns the maximum number of sockets. */
  static getMaxSockets(): number {
    return ignoredSettings.maxSockets ?? context.maxSockets
  }

  /** Sets the maximum number of sockets. */
  static setMaxSockets(value: number): void {
    setContextOption('maxSockets', value)
  }
}

/** A pair of CURVE keys, in Z85. */
export interface Keypair {
  /** The key that peers may know. */
  public: string
  /** The key that must stay secret. */
  secret: string
}

/** Returns a new pair of CURVE keys, in Z85. */
export function curveKeypair(): Keypair {
  const { publicKey, secretKey } = curveKeyPair()
  return { public: publicKey, secret: secretKey }
}

/**
 * The pairs of socket types that {@link proxy} accepts. The value is the number of leading frames (the
 * routing envelope) that are left out of the copy for the capture socket.
 */
const ENVELOPE_FRAME_COUNTS: ReadonlyMap<string, number> = new Map([
  ['push/pull', 0],
  ['pull/push', 0],
  ['xpub/xsub', 0],
  ['router/dealer', 2],
  ['xrep/xreq', 2],
])
const EINVAL = 22

/**
 * Forwards messages between two sockets: `push` and `pull`, `xpub` and `xsub`, or `router` and `dealer`.
 *
 * @param capture - A socket that is sent a copy of each message from `back`, without the envelope of a
 *   `dealer`.
 * @throws {@link CzmqError} `EINVAL` for other types, or another order.
 */
export function proxy(front: EmitterSocket, back: EmitterSocket, capture?: EmitterSocket): void {
  for (const [name, each] of Object.entries({ front, back, capture: capture ?? back }))
    if (!(each instanceof EmitterSocket)) throw invalidType(name, 'a socket of version 5', each)
  const envelope = ENVELOPE_FRAME_COUNTS.get(`${front.type}/${back.type}`)
  // The message is the same as in version 5
  if (envelope === undefined) throw new CzmqError('EINVAL', 'wrong socket order to proxy', { errno: EINVAL })
  front.on('message', (...frames: Buffer[]) => back.send(frames))
  back.on('message', (...frames: Buffer[]) => {
    front.send(frames)
    capture?.send(frames.slice(envelope))
  })
}
