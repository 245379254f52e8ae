// Chooses the linger of a socket of the namespaces, and applies it just before the socket is closed, and during
// `unbind` and `disconnect`. Otherwise, the socket's option keeps the value that the program expects.

import { getEnvironmentData, isMainThread, setEnvironmentData } from 'node:worker_threads'
import { LINGER } from '../generated/constants.ts'
import { ENDING_MODE, isPatched, LINGER_MODE } from '../io/libzmq-build.ts'
import { readInteger, writeInteger } from '../io/socket-option-access.ts'
import { addon } from '../library/addon.ts'
import { markLingerAsChosen } from '../records/attachments.ts'
import { attachmentOf, attachments } from '../records/endpoints.ts'
import { tellOwnPeers } from '../records/own-peers.ts'
import { SocketField } from '../records/socket-record.ts'
import type { Pointer } from '../types.ts'
import { findDefaultLinger, LINGER_MODES, type Linger } from './default-linger.ts'
import { limitLingerBeforeClose } from './exit-wait.ts'
import { getGlobalLingerEnds, type LingerEnds, noteLingering } from './linger-ends.ts'
import { setTrackedLinger } from './worker-cleanup.ts'

/** The state of a `zctx_t` that concerns the linger of its sockets. */
export interface LingerContext {
  underlying: Pointer<'void'> | null
  /** With `null`, each socket keeps its own linger. */
  linger: number | null
  /** Whether the program has set {@link linger}. */
  isLingerSet: boolean
  /** The longest linger of its sockets that exit has to allow for, in milliseconds. */
  longestLinger: number
  lingerEnds: LingerEnds
}

/** What decides the linger of an open socket of the namespaces. */
interface LingerState {
  /** The pointer by which a worker's cleanup knows the socket. */
  readonly pointer: Pointer
  /** Null for CZMQ's global context. */
  readonly context: LingerContext | null
  /** The option's first value. A different one was set by the program, even if it has used `C`. */
  readonly initialLinger: number
  /** Whether the first value comes from `zsys.setLinger`. */
  readonly hasZsysLinger: boolean
  hasOwnLinger: boolean
}

/** What the program has set for the global context. Later workers inherit it. */
interface GlobalSettings {
  /** The value of `zctx.setLinger`. */
  readonly linger?: number
  /** Needed because libczmq's own default is 0, too. */
  readonly isSetInZsys?: boolean
}

const ENVIRONMENT_KEY = 'czmq:global-linger'

const states = new SocketField<LingerState>()

function getGlobalSettings(): GlobalSettings {
  return (getEnvironmentData(ENVIRONMENT_KEY) as GlobalSettings | undefined) ?? {}
}

/** Records a linger that the program has set for the global context. */
export function noteGlobalLinger(change: GlobalSettings): void {
  setEnvironmentData(ENVIRONMENT_KEY, { ...getGlobalSettings(), ...change })
  for (const [socket] of states.entries()) planWorkerCleanup(socket)
}

/**
 * Records a new socket.
 *
 * @param context - Null for CZMQ's global context.
 * @param pointer - The `zsock_t`, if the socket has one.
 */
export function registerSocket(socket: Pointer, context: LingerContext | null, pointer = socket): void {
  if (context?.linger === null) return
  const initialLinger = readInteger(socket, LINGER) ?? 0
  const isSetInZsys = getGlobalSettings().isSetInZsys === true || process.env.ZSYS_LINGER !== undefined
  const hasZsysLinger = context === null && (initialLinger !== 0 || isSetInZsys)
  states.set(socket, { pointer, context, initialLinger, hasZsysLinger, hasOwnLinger: false })
}

/** Whether this thread has opened a socket, and chooses its linger here. */
export function isRegistered(socket: Pointer): boolean {
  return states.has(socket)
}

/** Records that the program has set a socket's linger. */
export function noteOwnLinger(socket: Pointer): void {
  const state = states.get(socket)
  if (!state) return
  state.hasOwnLinger = true
  planWorkerCleanup(socket)
}

function usesNetwork(socket: Pointer): boolean {
  return Boolean(attachments.get(socket)?.history.length)
}

function chooseLinger(socket: Pointer, state: LingerState): Linger {
  const milliseconds = findChosenLinger(socket, state)
  if (milliseconds === null && usesNetwork(socket)) return findDefaultLinger(socket, attachmentOf(socket))
  return { milliseconds: milliseconds ?? 0, mode: LINGER_MODES.chosen }
}

/** A context's linger overrides its sockets', except for the global context, which all modules share. */
function findChosenLinger(socket: Pointer, state: LingerState): number | null {
  const { context, initialLinger } = state
  if (context?.isLingerSet) return context.linger
  const linger = readInteger(socket, LINGER) ?? 0
  if (state.hasOwnLinger || linger !== initialLinger) return linger
  if (context) return null
  return getGlobalSettings().linger ?? (state.hasZsysLinger ? initialLinger : null)
}

/** Tells the addon how to close the socket if this worker is terminated. */
export function planWorkerCleanup(socket: Pointer): void {
  const state = isMainThread ? undefined : states.get(socket)
  if (!state || !usesNetwork(socket)) return
  const { milliseconds, mode } = chooseLinger(socket, state)
  setTrackedLinger([state.pointer], milliseconds, isPatched() ? mode : LINGER_MODES.chosen)

  const { context } = state
  if (!context?.underlying || context.isLingerSet) return
  const longest = Math.max(context.longestLinger, milliseconds < 0 ? Number.POSITIVE_INFINITY : milliseconds)
  context.longestLinger = longest
  setTrackedLinger([context.underlying], Number.isFinite(longest) ? longest : -1)
}

/** Calls `end`, which unbinds or disconnects a socket, so that it treats the queues as a close would. */
export function endWithLinger(socket: Pointer, end: () => void): void {
  tellOwnPeers(socket)
  const state = states.get(socket)
  if (!state || !isPatched()) {
    end()
    return
  }

  const shown = readInteger(socket, LINGER) ?? 0
  const { milliseconds, mode } = chooseLinger(socket, state)
  writeInteger(socket, LINGER, milliseconds)
  writeInteger(socket, ENDING_MODE, mode)
  try {
    end()
  } finally {
    writeInteger(socket, LINGER, shown)
    writeInteger(socket, ENDING_MODE, LINGER_MODES.chosen)
  }
}

/** Sets the linger of a socket that is about to be closed. Returns false if it is not one of the namespaces. */
export function applyLinger(socket: Pointer): boolean {
  const state = states.get(socket)
  if (!state) return false

  const linger = chooseLinger(socket, state)
  const { milliseconds, mode } = linger
  limitLingerBeforeClose(socket)
  if (writeInteger(socket, LINGER, milliseconds) !== 0) return true
  if (milliseconds < 0) markLingerAsChosen(socket)
  if (usesNetwork(socket) && milliseconds !== 0)
    noteLingering(state.context?.lingerEnds ?? getGlobalLingerEnds(), linger)
  if (isPatched()) writeInteger(socket, LINGER_MODE, mode)
  if (mode === LINGER_MODES.chosen) return true

  attachmentOf(socket).hasDefaultLinger = true
  addon()?.noteDefaultLinger(milliseconds)
  return true
}
