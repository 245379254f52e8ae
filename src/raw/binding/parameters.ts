import { types } from 'node:util'
import { sizeOf } from '../../common/arguments.ts'
import { advisePointer, invalidType, outOfRange } from '../../common/errors.ts'
import { MSG_T_SIZE, type PollItem } from '../types.ts'
import type { Declaration } from './declaration.ts'

/**
 * Checks arguments before a C call. koffi accepts a number or a string as a pointer, and `undefined` as NULL;
 * C would then read arbitrary memory. A dangling pointer cannot be detected.
 *
 * The prototype gives each parameter's type, and the parameter's name shows whether it may be NULL. A check
 * costs 4 ns for a pointer, and about 45 ns for `zmq_send`.
 */

/** The parameter types that JavaScript can distinguish. */
const POINTER = 1
const MEMORY = 2
const FUNCTION = 3
const TEXT = 4
const REFERENCE = 5
const POLL_ITEMS = 6
const NUMBER = 7
const SIZE = 8
export const FLAG = 9
const LIST = 10
const COUNTER = 11
/** Memory that C only reads, so a string is also accepted. */
const DATA = 12
/** A `const char *` that also accepts memory. */
const C_STRING = 13
/** A flag that is added to a type if the parameter may be NULL. */
const NULLABLE = 16

const TYPE_DESCRIPTIONS: Record<number, string> = {
  [POINTER]: 'a C pointer (a bigint)',
  [MEMORY]: 'a Uint8Array or a C pointer',
  [FUNCTION]: 'a function or a C pointer',
  [TEXT]: 'a string',
  [DATA]: 'a string, a Uint8Array or a C pointer',
  [C_STRING]: 'a string, a Uint8Array that contains a NUL, or a C pointer',
  [REFERENCE]: 'an array whose first element is a C pointer or null',
  [COUNTER]: 'an array whose first element is a number',
  [POLL_ITEMS]: 'an item to poll, with events and with a socket or an fd, or an array of such items',
  [NUMBER]: 'a number',
  [SIZE]: 'a size',
  [FLAG]: 'a boolean, 0 or 1',
  [LIST]: 'an array',
}

export interface Parameter {
  readonly name: string
  readonly type: number
  /**
   * The number of bytes that C reads or writes through this pointer, or {@link SIZE_IN_NEXT_PARAMETER}; 0 if
   * unknown.
   */
  readonly bytes: number
  /** Whether C keeps the address of a string. */
  readonly isKept: boolean
}

/** Means that the next parameter holds the number of bytes. */
const SIZE_IN_NEXT_PARAMETER = -1
/** The sizes of fixed-size buffers, by parameter name: a `zmq_msg_t`, binary keys and Z85 keys. */
const FIXED_BUFFER_SIZES: Record<string, number> = {
  msg: MSG_T_SIZE,
  public_key: 32,
  secret_key: 32,
  curve_publickey: 32,
  curve_secretkey: 32,
  curve_serverkey: 32,
  z85_public_key: 41,
  z85_secret_key: 41,
}

/**
 * Parses the parameters of a prototype. A prefix of a parameter's name widens what it accepts:
 *
 * - `null_`: NULL
 * - `memory_`: any typed array, as well as a pointer
 * - `text_`: like `memory_`, and also a string
 * - `literal_`: like `text_`, but C keeps the address of the string
 */
export function parseParameters({ prototype, callbacks, variadic, isNative }: Declaration): Parameter[] {
  const list = prototype.slice(prototype.indexOf('(') + 1, -1)
  if (list === '') return []
  const fixed = list.split(', ').filter((each) => each !== '...')

  return fixed.map((each, index) => {
    const [, declared = '', marks = '', name = ''] =
      /^(.*?) ?((?:null_)?(?:memory_|text_|literal_)?)(\w+)$/.exec(each) ?? []
    // In these functions, the last named parameter is already the first of the output strings
    const isOut = index === fixed.length - 1 && (variadic === 'string-refs' || variadic === 'matches')
    const special = callbacks.includes(index) ? FUNCTION : isOut ? LIST : null
    const type = special ?? classifyType(declared, marks, isNative)
    const bytes =
      type === MEMORY || type === DATA ? getRequiredBytes(prototype, name, fixed[index + 1] ?? '') : 0
    const isKept = marks.endsWith('literal_')
    return { name, type: marks.startsWith('null_') ? type + NULLABLE : type, bytes, isKept }
  })
}

/**
 * Returns the number of bytes that C accesses through a parameter, in the form of {@link Parameter.bytes}.
 */
function getRequiredBytes(prototype: string, name: string, next: string): number {
  if (/ zmq_msg_(copy|move)\(/.test(prototype)) return MSG_T_SIZE
  // A size can also be a reference, into which C writes the actual size
  const isSize = /^(size_t|_Inout_ (size_t|unsigned int) \*) \w*(size|len)/.test(next)
  return FIXED_BUFFER_SIZES[name] ?? (isSize ? SIZE_IN_NEXT_PARAMETER : 0)
}

function classifyType(declared: string, marks: string, isNative: boolean): number {
  if (declared === 'const void *' || /(text|literal)_$/.test(marks)) return DATA
  if (declared === 'void *') return marks.endsWith('memory_') ? MEMORY : POINTER
  if (declared === 'const char *') return isNative ? C_STRING : TEXT
  if (declared.includes('czmq_pollitem')) return POLL_ITEMS
  if (declared === '_Inout_ void **') return REFERENCE
  if (declared.startsWith('_Inout_')) return COUNTER
  if (declared === 'bool') return FLAG
  if (declared === 'va_list') return LIST
  return declared === 'size_t' ? SIZE : NUMBER
}

const MAX_ADDRESS = 2n ** 64n - 1n

/** Whether a value can be an address other than NULL. */
export function isPointer(value: unknown): boolean {
  return typeof value === 'bigint' && value > 0n && value <= MAX_ADDRESS
}

function isNumber(value: unknown): boolean {
  return typeof value === 'number' ? Number.isFinite(value) : typeof value === 'bigint'
}

/** Whether a value is a valid argument of this type. */
function matchesType(type: number, value: unknown): boolean {
  if (isNullish(value)) return type > NULLABLE

  switch (type & (NULLABLE - 1)) {
    case POINTER:
      return isPointer(value)
    case TEXT:
      return typeof value === 'string'
    case C_STRING:
      return typeof value === 'string' || isStringMemory(value)
    case DATA:
      return typeof value === 'object'
        ? ArrayBuffer.isView(value)
        : typeof value === 'string' || isPointer(value)
    case NUMBER:
      return isNumber(value)
    case SIZE:
      return isNumber(value) && (value as number) >= 0
    case MEMORY:
      return typeof value === 'object' ? ArrayBuffer.isView(value) : isPointer(value)
    case FUNCTION:
      return isPointer(value) || typeof value === 'function'
    case FLAG:
      return typeof value === 'boolean' || value === 0 || value === 1
    case REFERENCE:
      return isPlainArray(value) && (isNullish(value[0]) || isPointer(value[0]))
    case COUNTER:
      return isPlainArray(value) && isNumber(value[0])
    case LIST:
      return isPlainArray(value)
    case POLL_ITEMS:
      return isPlainArray(value) ? value.every(isPollItem) : isPollItem(value)
    default:
      return false
  }
}

/** No system maps the first page, so a smaller bigint is a number that was passed by mistake. */
const MIN_STRING_ADDRESS = 4096n

function isStringMemory(value: unknown): boolean {
  if (typeof value === 'bigint') return value >= MIN_STRING_ADDRESS && isPointer(value)
  return types.isUint8Array(value) && Uint8Array.prototype.includes.call(value, 0)
}

function isNullish(value: unknown): boolean {
  return value === null || value === undefined
}

/** Whether a value is an array. A proxy is refused, because its elements can change after the check. */
function isPlainArray(value: unknown): value is unknown[] {
  return !types.isProxy(value) && Array.isArray(value)
}

/** Whether a value is a valid `zmq_pollitem_t`. */
function isPollItem(value: unknown): boolean {
  if (typeof value !== 'object' || value === null || types.isProxy(value)) return false
  const { socket, fd, events } = value as Partial<PollItem>
  const hasSource = isNullish(socket) ? isNumber(fd) : isPointer(socket) && isNumber(fd ?? 0)
  return hasSource && isNumber(events)
}

/** Returns the advice for a poll item whose socket is a handle. The `pointer` of a `zsock` would not do. */
function adviseSocket(item: unknown): string {
  if (typeof item !== 'object' || item === null || types.isProxy(item)) return ''
  const socket: unknown = Object.getOwnPropertyDescriptor(item, 'socket')?.value
  return advisePointer(socket) && '; for a handle, the socket is zsock.resolve(handle)'
}

function throwInvalidArgument({ name, type }: Pick<Parameter, 'name' | 'type'>, value: unknown): never {
  const plain = type > NULLABLE ? type - NULLABLE : type
  if (plain === SIZE && isNumber(value)) throw outOfRange(name, 'a non-negative size', value)

  if (plain === REFERENCE && isPlainArray(value)) {
    const advice =
      typeof value[0] === 'string' ? '; a JavaScript string need not be freed' : advisePointer(value[0])
    throw invalidType(`${name}[0]`, `a C pointer or null${advice}`, value[0])
  }

  if (plain === POLL_ITEMS && isPlainArray(value)) {
    const index = value.findIndex((each) => !isPollItem(each))
    throw invalidType(
      `${name}[${index}]`,
      `an item to poll, with events and with a socket or an fd${adviseSocket(value[index])}`,
      value[index],
    )
  }

  const expected = `${TYPE_DESCRIPTIONS[plain]}${type > NULLABLE ? ', or null' : ''}`
  throw invalidType(name, expected + (advisePointer(value) || adviseSocket(value)), value)
}

/** Throws if C would read or write past the end of a buffer. */
function checkSize({ name, bytes }: Parameter, value: unknown, next: unknown): void {
  if (typeof value !== 'string' && (typeof value !== 'object' || value === null)) return
  const available = typeof value === 'string' ? Buffer.byteLength(value) + 1 : byteLengthOf(value)
  if (bytes !== SIZE_IN_NEXT_PARAMETER) {
    if (available < bytes) throw outOfRange(name, `memory of at least ${bytes} bytes`, value)
    return
  }
  const size = isPlainArray(next) ? next[0] : next
  if (isNumber(size) && (size as number) > available)
    throw outOfRange('size', `at most ${available}, the size of the buffer`, size)
}

/** Returns the size of a typed array or DataView in bytes. */
export function byteLengthOf(value: object): number {
  return types.isDataView(value) ? viewSize(value) : sizeOf(value as Uint8Array)
}

/**
 * Returns the actual size, even if `byteLength` is overridden. Returns 0 for detached memory, for which the
 * built-in getter throws.
 */
function viewSize(view: DataView): number {
  try {
    return Reflect.get(DataView.prototype, 'byteLength', view) as number
  } catch {
    return 0
  }
}

/**
 * Throws if a value is not valid for its parameter. `next` is the following argument, which may be its size.
 */
export function checkArgument(parameter: Parameter, value: unknown, next: unknown): void {
  if (!matchesType(parameter.type, value)) throwInvalidArgument(parameter, value)
  if (parameter.bytes !== 0) checkSize(parameter, value, next)
}

/** Checks variadic arguments, given as pairs of type and value. A string or a pointer may be NULL. */
export function checkVariadicPairs(pairs: readonly unknown[]): void {
  for (let index = 0; index < pairs.length; index += 2) {
    const plain = classifyType(String(pairs[index]), 'memory_', true)
    const type = plain === NUMBER || plain === SIZE ? NUMBER : plain + NULLABLE
    const value = pairs[index + 1]
    if (!matchesType(type, value)) throwInvalidArgument({ name: `variadic[${index / 2}]`, type }, value)
  }
}
