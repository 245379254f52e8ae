import { setImmediate } from '../../common/timers.ts'
import { REP, REQ } from '../../raw/generated/constants.ts'
import type { Pointer } from '../../raw/types.ts'
import { internals, isAttached, Socket } from '../base/socket.ts'
import { observerOf } from '../events/observer.ts'
import { closedError } from '../io/waiting.ts'
import {
  initialValue,
  isNullable,
  isWriteOnly,
  type OptionValue,
  read,
  unset,
  write,
} from '../options/access.ts'
import { classProperties, generalProperties, type OptionProperty } from '../options/table.ts'
import { numberedOptions } from './numbered-options.ts'
import { ownOptions } from './own-options.ts'
import { recordSubscriptionChange } from './subscriptions.ts'

/** Defines socket options as properties on the prototypes of the socket classes. */

const writeOnlyValues = new WeakMap<Socket, Map<OptionProperty, OptionValue>>()

/**
 * Defines option properties on a prototype. Each name is a key of `classProperties` or `ownOptions`. To give
 * a property a name other than its key, pass `[name, key]`.
 */
export function defineOptions(
  prototype: Socket,
  ...names: (
    | keyof typeof classProperties
    | keyof typeof ownOptions
    | [name: string, entry: keyof typeof classProperties]
  )[]
): void {
  for (const each of names) {
    const [name, entry] = typeof each === 'string' ? [each, each] : each
    if (isOwnOption(entry))
      Object.defineProperty(prototype, name, { configurable: true, ...ownOptions[entry] })
    else define(prototype, name, classProperties[entry])
  }
}

function isOwnOption(name: string): name is keyof typeof ownOptions {
  return Object.hasOwn(ownOptions, name)
}

for (const [name, property] of Object.entries(generalProperties)) define(Socket.prototype, name, property)
Object.assign(Socket.prototype, numberedOptions({ get: readAndMarkUsed, set: assign }))
Object.defineProperty(Socket.prototype, 'events', {
  configurable: true,
  get(this: Socket) {
    return observerOf(this)
  },
})

function define(prototype: Socket, name: string, property: OptionProperty): void {
  const get = function (this: Socket): OptionValue {
    return readOption(this, name, property)
  }
  const set = function (this: Socket, value: unknown): void {
    assign(this, name, property, value)
  }
  const { access } = property.option
  Object.defineProperty(prototype, name, { configurable: true, get, ...(access === 'r' ? {} : { set }) })
}

function readOption(socket: Socket, name: string, property: OptionProperty): OptionValue {
  const pointer = requireOpenPointer(socket)
  const hidden =
    property === generalProperties.linger && internals(socket).receiver.requestLinger?.hiddenValue
  if (hidden) return hidden
  if (!isWriteOnly(property.option)) return read(pointer, name, property)
  return writeOnlyValues.get(socket)?.get(property) ?? initialValue(property)
}

/**
 * Like {@link readOption}, but also retries the waiting calls, because reading `ZMQ_EVENTS` may consume the
 * notification that they wait for.
 */
function readAndMarkUsed(socket: Socket, name: string, property: OptionProperty): OptionValue {
  const value = readOption(socket, name, property)
  internals(socket).core.markUsed(null)
  return value
}

/** Sets the option whose key in `classProperties` is `entry`. Errors and warnings call it `name`. */
export function setOption(
  socket: Socket,
  name: string,
  entry: keyof typeof classProperties,
  value: unknown,
): void {
  assign(socket, name, classProperties[entry], value)
}

function assign(socket: Socket, name: string, property: OptionProperty, value: unknown): void {
  const pointer = requireOpenPointer(socket)
  if (value === null && isNullable(property)) {
    if (readOption(socket, name, property) === null) return
    unset(pointer, name, property)
    rememberValue(socket, property, null)
  } else rememberValue(socket, property, write(pointer, name, property, value))
  applyToQueues(socket, property)
  if (typeof value === 'string' || value instanceof Uint8Array)
    recordSubscriptionChange(socket, property.option.number, [value])
  if (!property.appliesImmediately && isAttached(socket)) warnOfLateOption(socket, name)
}

/** The options that programs often change between two calls of `bind` or `connect`. */
const KEY_OPTIONS = ['curvePublicKey', 'curveSecretKey', 'curveServerKey']

/**
 * Warns that an option applies only to later connections. As in zeromq.js, the warning is emitted at once.
 * For a CURVE key, it is emitted only if no `bind` or `connect` follows in this event loop iteration.
 */
function warnOfLateOption(socket: Socket, name: string): void {
  const state = internals(socket)
  const { attachCalls } = state
  const warn = (): void => {
    if (state.attachCalls === attachCalls)
      process.emitWarning(`The socket option ${name} will not take effect until the next connect or bind`, {
        code: 'CZMQ_LATE_OPTION',
      })
  }
  if (KEY_OPTIONS.includes(name)) setImmediate(warn)
  else warn()
}

function rememberValue(socket: Socket, property: OptionProperty, value: OptionValue): void {
  if (!isWriteOnly(property.option)) return
  writeOnlyValues.getOrInsertComputed(socket, () => new Map()).set(property, value)
}

/** Applies a changed option to the socket's sender and receiver. */
function applyToQueues(socket: Socket, property: OptionProperty): void {
  const { core, sender, receiver } = internals(socket)
  if (property === generalProperties.linger) receiver.requestLinger?.onChosen()
  if (property === classProperties.sendTimeout || property === classProperties.receiveTimeout)
    core.forgetTimeouts()
  else if (property === classProperties.conflate) sender.writer.resetMultipartCheck()
  else if (property === classProperties.handover)
    core.eventReader.hasHandover = readOption(socket, '', property) === true
  if (removesConnections(socket, property)) core.eventReader.expectRemovedConnections()
  if (PREFETCH_OPTIONS.includes(property)) limitPrefetch(socket)
}

/** Whether the option's current value lets libzmq remove a connection that still has unread messages. */
function removesConnections(socket: Socket, property: OptionProperty): boolean {
  const { immediate, reconnectInterval, reconnectStop } = generalProperties
  if (property === reconnectInterval) return Number(readOption(socket, '', property)) <= 0
  if (property !== immediate && property !== reconnectStop && property !== classProperties.handover)
    return false
  return Boolean(readOption(socket, '', property))
}

/** The options that {@link limitPrefetch} reads. */
const PREFETCH_OPTIONS: readonly OptionProperty[] = [
  classProperties.receiveHighWaterMark,
  classProperties.conflate,
  classProperties.manual,
  classProperties.manualLastValue,
]

/**
 * Configures the socket's `ReadAhead` from its type and options.
 *
 * REQ and REP must not read ahead, because they have to send between two receives. Nor may an XPUB in
 * manual mode: libzmq applies a subscription to the sender of the last message read, so reading ahead
 * could subscribe the wrong peer.
 */
export function limitPrefetch(socket: Socket): void {
  const { readAhead } = internals(socket).receiver
  const isSet = (property: OptionProperty): boolean => Boolean(writeOnlyValues.get(socket)?.get(property))
  const { conflate, manual, manualLastValue, receiveHighWaterMark } = classProperties
  readAhead.setHighWaterMark(Number(readOption(socket, 'receiveHighWaterMark', receiveHighWaterMark)))
  const takesTurns = socket.type === REQ || socket.type === REP
  readAhead.restrict('lockstep', takesTurns || isSet(manual) || isSet(manualLastValue))
  readAhead.restrict('conflate', isSet(conflate))
}

/** Returns the libzmq socket; throws if it is closed. */
export function requireOpenPointer(socket: Socket): Pointer {
  const { core } = internals(socket)
  if (core.closed) throw closedError()
  return core.pointer
}
