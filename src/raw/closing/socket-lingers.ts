// Collects the facts for `chooseEnding`, and applies its result: just before a socket is closed, and during `unbind`
// and `disconnect`. Otherwise, the socket's option keeps the value that the program expects.

import { getEnvironmentData, isMainThread, setEnvironmentData } from 'node:worker_threads'
import { LINGER, TYPE } from '../generated/constants.ts'
import { ENDING_MODE, LINGER_MODE } from '../io/libzmq-additions.ts'
import { isPatched } from '../io/libzmq-build.ts'
import { readInteger, writeInteger } from '../io/socket-option-access.ts'
import { addon } from '../library/addon.ts'
import { chosenLingers, getLongestLinger, hasChosenNoLimit, toDuration } from '../records/chosen-linger.ts'
import { type Attachment, attachments } from '../records/endpoints.ts'
import { countOwnPeers, tellOwnPeers } from '../records/own-peers.ts'
import { SocketField } from '../records/socket-record.ts'
import { zapServerOf } from '../records/zap-servers.ts'
import type { Pointer } from '../types.ts'
import { chooseEnding, type Ending, type EndingFacts, isDefaultLinger, LINGER_MODES } from './ending.ts'
import { isAbnormalExit } from './exit-cause.ts'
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
  states.set(socket, { pointer, context, initialLinger, hasZsysLinger })
}

/** Whether this thread has opened a socket, and chooses its linger here. */
export function isRegistered(socket: Pointer): boolean {
  return states.has(socket)
}

/** A socket of the namespaces knows its context, and ignores that context's default linger, which is 0. */
function findFacts(socket: Pointer, context: LingerContext | null = null): EndingFacts {
  const state = states.get(socket)
  const attachment = attachments.get(socket)
  const overriding = state && !state.context?.isLingerSet ? null : (state?.context ?? context)
  return {
    type: readInteger(socket, TYPE) ?? -1,
    level: state ? 'namespace' : 'class',
    chosenLinger: findChosenLinger(socket, state),
    contextLinger: overriding?.linger ?? null,
    endpoints: classifyEndpoints(attachment),
    isUnsafeServer: !isPatched() && attachment?.hasConnected === true && zapServerOf(socket) !== null,
    isExitProlonged: isAbnormalExit() && getLongestLinger() > 0,
    isPatched: isPatched(),
  }
}

function classifyEndpoints(attachment: Attachment | undefined): EndingFacts['endpoints'] {
  if (!attachment?.history.length) return 'no network'
  return attachment.hasConnected && countOwnPeers(attachment) > 0 ? 'own peers' : 'network'
}

/** The global context's linger is only a default for its sockets, because all modules share that context. */
function findChosenLinger(socket: Pointer, state: LingerState | undefined): number | null {
  const linger = readInteger(socket, LINGER) ?? 0
  if (!state) return linger !== -1 || hasChosenNoLimit(socket) ? linger : null

  if (chosenLingers.has(socket) || linger !== state.initialLinger) return linger
  if (state.context) return null
  return getGlobalSettings().linger ?? (state.hasZsysLinger ? linger : null)
}

/** Returns false if the socket's context was terminated. */
function writeEnding(socket: Pointer, { milliseconds, mode }: Ending, modeOption: number): boolean {
  if (writeInteger(socket, LINGER, milliseconds) !== 0) return false
  if (isPatched()) writeInteger(socket, modeOption, mode)
  return true
}

/** Tells the addon how to close the socket if this worker is terminated. */
export function planWorkerCleanup(socket: Pointer): void {
  const state = isMainThread ? undefined : states.get(socket)
  const ending = state && attachments.get(socket)?.history.length ? chooseEnding(findFacts(socket)) : null
  if (!state || !ending) return
  setTrackedLinger([state.pointer], ending.milliseconds, isPatched() ? ending.mode : LINGER_MODES.chosen)

  const { context } = state
  if (!context?.underlying || context.isLingerSet) return
  const longest = Math.max(context.longestLinger, toDuration(ending.milliseconds))
  context.longestLinger = longest
  setTrackedLinger([context.underlying], Number.isFinite(longest) ? longest : -1)
}

/** Calls `end`, which unbinds or disconnects a socket, so that it treats the queues as a close would. */
export function endWithLinger(socket: Pointer, end: () => void): void {
  tellOwnPeers(socket)
  const ending = states.has(socket) && isPatched() ? chooseEnding(findFacts(socket)) : null
  if (!ending) {
    end()
    return
  }

  const shown = { milliseconds: readInteger(socket, LINGER) ?? 0, mode: LINGER_MODES.chosen }
  writeEnding(socket, ending, ENDING_MODE)
  try {
    end()
  } finally {
    writeEnding(socket, shown, ENDING_MODE)
  }
}

/** Sets the linger of a socket that is about to be closed. A socket of `C` or of the classes needs its `context`. */
export function applyEnding(socket: Pointer, context: LingerContext | null = null): void {
  const state = states.get(socket)
  if (!state && !context) return
  const facts = findFacts(socket, context)
  if (!state && context && getLongestLinger() > 0)
    context.longestLinger = Math.max(context.longestLinger, toDuration(facts.chosenLinger ?? 0))
  const ending = chooseEnding(facts)
  if (!ending || !writeEnding(socket, ending, LINGER_MODE)) return

  const attachment = attachments.get(socket)
  if (attachment) attachment.lingerMode = ending.mode
  if (state && facts.endpoints !== 'no network' && ending.milliseconds !== 0)
    noteLingeringSocket(state, ending)
}

/** Tells exit how long to wait for a socket of the namespaces. */
function noteLingeringSocket({ context }: LingerState, ending: Ending): void {
  noteLingering(context?.lingerEnds ?? getGlobalLingerEnds(), ending)
  if (isDefaultLinger(ending)) addon()?.noteDefaultLinger(ending.milliseconds)
}
