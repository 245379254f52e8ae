import type { Callable } from '../binding/declaration.ts'
import { countTimers, hasKnownLayout, readField } from '../binding/loop-fields.ts'
import { pollItemType } from '../binding/structs.ts'
import { koffi } from '../library/koffi.ts'
import type { Pointer, PollItem, Ref } from '../types.ts'
import { needsTrampoline } from './references.ts'
import { toStatus } from './results.ts'
import { adjustUserCount, defineTrampoline, hasFailed, runAndRethrow } from './trampolines.ts'

/**
 * The JavaScript handlers of `zloop` and `zmq_timers`. Each handler gets a number, which C receives in place
 * of the program's `arg` and passes back with each call. So a single C function pointer (a trampoline) can
 * dispatch to all handlers of one type. A handler is dropped once C can no longer call it.
 */

type HandlerKind = 'reader' | 'poller' | 'timer' | 'ticket'

interface Handler {
  readonly kind: HandlerKind
  readonly callback: Callable
  readonly argument: Pointer | null
  /** Keeps the memory of `argument` alive. */
  readonly memory: ArrayBufferView | null
  readonly owner: Owner
  /** The key by which the `…_end` functions find the handler. */
  readonly key: string
  callsLeft: number
}

/** A loop, or a set of timers. */
interface Owner {
  readonly numbersByKey: Map<string, number[]>
  /** The keys of timers that were ended. CZMQ may still call them until the current loop iteration ends. */
  readonly endedTimers: string[]
}

const handlers = new Map<number, Handler>()
const owners = new Map<Pointer, Owner>()
let lastNumber = 0
let ticketStopCount = 0

/** Returns how many times a ticket handler has stopped a loop. */
export function countTicketStops(): number {
  return ticketStopCount
}

function dispatch(loop: Pointer, subject: unknown, number: number): number {
  const handler = handlers.get(number)
  if (hasFailed()) return -1
  if (!handler) return 0

  const given: unknown = handler.kind === 'poller' ? koffi.decode(subject, pollItemType()) : subject
  let status = -1
  try {
    const { callback } = handler
    status = toStatus(callback(loop, given, handler.argument))
    return status
  } finally {
    // A ticket (a one-shot timer) is normally removed after its call, but CZMQ keeps it if its handler stops
    // the loop
    if (handler.kind === 'ticket' && status === -1) ticketStopCount++
    else if (--handler.callsLeft === 0) removeHandlers(handler.owner, handler.key)
  }
}

const socketTrampoline = defineTrampoline(['int', 'void *', 'void *', 'uintptr_t'], dispatch, () => -1)
const timerTrampoline = defineTrampoline(['int', 'void *', 'int', 'uintptr_t'], dispatch, () => -1)
const zmqTimerTrampoline = defineTrampoline(['void', 'int', 'uintptr_t'], (id: number, number: number) => {
  const { callback, argument } = handlers.get(number) ?? {}
  callback?.(id, argument)
})

function getOrCreateOwner(self: Pointer): Owner {
  return owners.getOrInsertComputed(self, () => {
    adjustUserCount(1)
    return { numbersByKey: new Map(), endedTimers: [] }
  })
}

function removeHandlers(owner: Owner | undefined, key: string): void {
  for (const number of owner?.numbersByKey.get(key) ?? []) handlers.delete(number)
  owner?.numbersByKey.delete(key)
}

/** Returns the key of a handler, given its socket, item, id or ticket. */
function keyOf(kind: HandlerKind, subject: unknown): string {
  if (kind !== 'poller') return `${kind} ${subject}`
  const { socket, fd } = subject as PollItem
  return socket ? `socket ${socket}` : `descriptor ${fd}`
}

function toMemory(argument: unknown): ArrayBufferView | null {
  if (typeof argument === 'string') return Buffer.from(`${argument}\0`)
  return ArrayBuffer.isView(argument) ? argument : null
}

type Wrapper = (call: Callable) => Callable

/** Wraps a function whose last two arguments are a handler and its `arg`. */
function wrapAdd(kind: HandlerKind, trampoline: () => Pointer, timesAt?: number): Wrapper {
  return (call) =>
    (...args) => {
      const [callback, given] = args.splice(-2)
      const memory = toMemory(given)
      const argument = ((memory ? koffi.address(memory) : given) || null) as Pointer | null

      const number = ++lastNumber
      const result: unknown = needsTrampoline(callback)
        ? call(...args, trampoline(), BigInt(number))
        : call(...args, callback, argument)
      if (result === -1 || !(memory || needsTrampoline(callback))) return result

      const key = keyOf(kind, kind === 'reader' || kind === 'poller' ? args[1] : result)
      const times = timesAt === undefined ? Number(kind === 'ticket') : Number(args[timesAt])
      const owner = getOrCreateOwner(args[0])
      const callsLeft = times || Number.POSITIVE_INFINITY
      handlers.set(number, { kind, callback, argument, memory, owner, key, callsLeft })

      const numbers = owner.numbersByKey.get(key)
      if (numbers) numbers.push(number)
      else owner.numbersByKey.set(key, [number])
      return result
    }
}

function wrapEnd(kind: HandlerKind): Wrapper {
  return (call) => (self, subject) => {
    removeHandlers(owners.get(self), keyOf(kind, subject))
    return call(self, subject)
  }
}

const wrapTimerEnd: Wrapper = (call) => (loop, id) => {
  const owner = owners.get(loop)
  if (!owner || !hasKnownLayout()) return call(loop, id)
  if (countTimers(loop, 'zombies') === 0)
    for (const key of owner.endedTimers.splice(0)) removeHandlers(owner, key)
  // CZMQ removes a timer at once if the loop has already returned, and otherwise at the end of the iteration
  if (readField(loop, 'terminated')) removeHandlers(owner, keyOf('timer', id))
  else owner.endedTimers.push(keyOf('timer', id))
  return call(loop, id)
}

const wrapDestroy: Wrapper = (call) => (ref: Ref<Pointer>) => {
  const owner = ref[0] && owners.get(ref[0])
  if (ref[0] && owner) {
    for (const key of owner.numbersByKey.keys()) removeHandlers(owner, key)
    owners.delete(ref[0])
    adjustUserCount(-1)
  }
  return call(ref)
}

const wrapRun: Wrapper = (call) => (self) => runAndRethrow(() => call(self))

/** Fills in the missing fields of a poll item, because koffi needs all of them. */
const withCompletePollItem =
  (wrap: Wrapper): Wrapper =>
  (call) => {
    const wrapped = wrap(call)
    return (loop, item: PollItem | PollItem[], ...rest) => {
      const { socket = null, fd = 0, events = 0 } = (Array.isArray(item) ? item[0] : item) ?? {}
      return wrapped(loop, { socket, fd: fd ?? 0, events, revents: 0 }, ...rest)
    }
  }

/** The wrappers of the functions that add, end or run handlers. */
export const HANDLER_FUNCTIONS: Readonly<Record<string, Wrapper>> = {
  zloop_reader: wrapAdd('reader', socketTrampoline),
  zloop_reader_end: wrapEnd('reader'),
  zloop_poller: withCompletePollItem(wrapAdd('poller', socketTrampoline)),
  zloop_poller_end: withCompletePollItem(wrapEnd('poller')),
  zloop_poller_set_tolerant: withCompletePollItem((call) => call),
  zloop_timer: wrapAdd('timer', timerTrampoline, 2),
  zloop_timer_end: wrapTimerEnd,
  zloop_ticket: wrapAdd('ticket', timerTrampoline),
  zloop_ticket_delete: wrapEnd('ticket'),
  zloop_start: wrapRun,
  zloop_destroy: wrapDestroy,
  zmq_timers_add: wrapAdd('timer', zmqTimerTrampoline),
  zmq_timers_cancel: wrapEnd('timer'),
  zmq_timers_execute: wrapRun,
  zmq_timers_destroy: wrapDestroy,
}
