import { CzmqError } from '../common/errors.ts'
import { disown, own as ownSocket } from '../raw/threads/socket-owners.ts'
import type { Pointer } from '../raw/types.ts'
import { beforeExit, type ExitHook, removeExitHook } from './exit-hook.ts'
import { closed, type Diagnostics, debugging, leaked, opened, reports } from './leak-reports.ts'

/**
 * The lifetime of a C object: its owner, its children, and how it is destroyed. The rest of the package uses
 * this through `handle.ts`.
 */

/** Why an object is being destroyed. */
export type Reason = 'asked' | 'collected' | 'exit'

/** Describes a CZMQ class, and how its objects are destroyed. */
export interface Kind<Name extends string> {
  readonly name: Name
  /**
   * Destroys the C object. It is called after the object's children and before its owner, and must not throw.
   */
  readonly release: (pointer: Pointer, reason: Reason, owner: Pointer | null) => void
  /** For the classes that are sockets: the libzmq socket inside. */
  readonly socket?: (pointer: Pointer) => Pointer
  /**
   * Whether the object is destroyed when its handle is garbage-collected. If not, the program must destroy or
   * transfer it.
   */
  readonly collected: boolean
  /** Whether the object is destroyed at exit, because libczmq or a peer would otherwise notice. */
  readonly endsAtExit: boolean
}

/**
 * The state of one C object. It must not refer to its handle, or the handle could never be garbage-collected.
 */
export interface State extends ExitHook {
  readonly kind: Kind<string>
  pointer: Pointer | null
  /** The libzmq socket, while the object is alive and is a socket. */
  socket: Pointer | null
  ownership: 'owned' | 'borrowed' | 'taken' | 'destroyed'
  owner: State | null
  children: Set<State> | null
  watchers: Set<() => void> | null
  /** Called whenever the pointer is about to be used. */
  onUse: (() => void) | null
  /** The stack trace of its creation, if debugging is on. */
  readonly place: string
}

const live = new Map<string, number>()
const registry = new FinalizationRegistry<State>(collect)

/** Starts tracking an object that JavaScript now owns. */
export function track(state: State, handle: object): void {
  const { kind } = state
  live.set(kind.name, (live.get(kind.name) ?? 0) + 1)
  if (kind.collected || debugging()) registry.register(handle, state, state)
  if (debugging()) opened(state)
  if (kind.endsAtExit) beforeExit(state)
  if (state.socket !== null) for (const each of addressesOf(state)) ownSocket(each)
}

/** Returns the addresses by which another thread could refer to a socket. */
function addressesOf({ pointer, socket }: State): Set<Pointer> {
  return new Set([pointer, socket].filter((each) => each !== null))
}

/** Stops tracking an object that was destroyed or taken. */
function untrack(state: State): void {
  live.set(state.kind.name, (live.get(state.kind.name) ?? 0) - 1)
  registry.unregister(state)
  if (state.kind.endsAtExit) removeExitHook(state)
  if (state.place) closed(state)
  if (state.socket !== null) for (const each of addressesOf(state)) disown(each)
}

/** Destroys the object's children, then the object itself. */
export function end(state: State, reason: Reason): void {
  const { pointer, ownership, owner } = state
  if (pointer === null) return
  for (const watcher of state.watchers ?? []) watcher()
  endChildren(state, reason)
  detach(state, 'destroyed', reason)
  if (ownership === 'owned') state.kind.release(pointer, reason, owner?.pointer ?? null)
}

/** Destroys the children, newest first. */
export function endChildren(state: State, reason: Reason): void {
  for (const child of [...(state.children ?? [])].reverse()) end(child, reason)
}

export function detach(state: State, ownership: 'destroyed' | 'taken', reason: Reason = 'asked'): void {
  if (state.place && reason === 'collected' && state.ownership === 'owned') leaked(state)
  if (state.ownership === 'owned') untrack(state)
  state.pointer = null
  state.socket = null
  state.ownership = ownership
  state.owner?.children?.delete(state)
}

/** Called after a handle was garbage-collected. */
function collect(state: State): void {
  if (state.pointer === null) return
  if (state.kind.collected) end(state, 'collected')
  else detach(state, 'destroyed', 'collected')
}

export function livePointer(state: State): Pointer {
  if (state.pointer !== null) return state.pointer
  const { name } = state.kind
  if (state.ownership !== 'taken') throw new CzmqError('ERR_CZMQ_DESTROYED', `This ${name} was destroyed`)
  throw new CzmqError(
    'ERR_CZMQ_TAKEN',
    `This ${name} can no longer be used, because it was sent, appended or pushed. To keep a copy, call ${name}.dup first`,
  )
}

export function borrowedError(state: State): CzmqError {
  return new CzmqError(
    'ERR_CZMQ_BORROWED',
    `This ${state.kind.name} belongs to a ${state.owner?.kind.name}, and is destroyed with it`,
  )
}

/**
 * How many C objects JavaScript owns in this thread: of one class, or of all.
 *
 * @param kind - The CZMQ class, for example `'zframe'`.
 */
export function liveHandles(kind?: string): number {
  if (kind !== undefined) return live.get(kind) ?? 0
  return [...live.values()].reduce((sum, each) => sum + each, 0)
}

/**
 * Reports the C objects of this thread. With `CZMQ_DEBUG=handles` in the environment, it also reports where the open ones were
 * created, and which were garbage-collected without `destroy`. Such leaks are also printed on stderr, as are the objects still
 * open at process exit. Without the variable, no locations are recorded.
 *
 * @example
 * ```ts
 * const { live, leaked } = diagnostics()
 * for (const { kind, count, place } of leaked) console.error(`${count} × ${kind}, made ${place}`)
 * ```
 */
export function diagnostics(): Diagnostics {
  const used = [...live].filter(([, count]) => count > 0)
  return { ...reports(), live: Object.fromEntries(used) }
}
