import { types } from 'node:util'
import { sizeOf } from '../../common/arguments.ts'
import { invalidType, invalidValue, outOfRange } from '../../common/errors.ts'
import { MSG_T_SIZE, type PollItem } from '../types.ts'
import type { Callable, Declaration } from './declaration.ts'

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
const FLAG = 9
const LIST = 10
const COUNTER = 11
/** A flag that is added to a type if the parameter may be NULL. */
const NULLABLE = 16

const TYPE_DESCRIPTIONS: Record<number, string> = {
  [POINTER]: 'a pointer of C, which is a bigint',
  [MEMORY]: 'a Uint8Array or a pointer of C',
  [FUNCTION]: 'a function or a pointer of C',
  [TEXT]: 'a string',
  [REFERENCE]: 'an array, whose first element is a pointer of C or null',
  [COUNTER]: 'an array, whose first element is a number',
  [POLL_ITEMS]: 'an item to poll, or an array of them',
  [NUMBER]: 'a number',
  [SIZE]: 'a size',
  [FLAG]: 'a boolean',
  [LIST]: 'an array',
}

interface Parameter {
  readonly name: string
  readonly type: number
  /** The number of bytes that C reads or writes through this pointer, or {@link SIZE_IN_NEXT_PARAMETER}; 0 if unknown. */
  readonly bytes: number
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
 * Parses a prototype. In a parameter's name, the prefix `null_` allows NULL, and `memory_` allows memory of
 * any type.
 */
function parametersOf({ prototype, callbacks, variadic }: Declaration): Parameter[] {
  const list = prototype.slice(prototype.indexOf('(') + 1, -1)
  if (list === '') return []
  const fixed = list.split(', ').filter((each) => each !== '...')
  return fixed.map((each, index) => {
    const [, declared = '', marks = '', name = ''] = /^(.*?) ?((?:null_)?(?:memory_)?)(\w+)$/.exec(each) ?? []
    // The first output string is a named parameter; only the others are variadic
    const isOut = index === fixed.length - 1 && (variadic === 'string-refs' || variadic === 'matches')
    const special = callbacks.includes(index) ? FUNCTION : isOut ? LIST : null
    const type = special ?? typeOf(declared, marks.includes('memory_'))
    const bytes = type === MEMORY ? requiredBytes(prototype, name, fixed[index + 1] ?? '') : 0
    return { name, type: marks.startsWith('null_') ? type + NULLABLE : type, bytes }
  })
}

/** Returns the value of `bytes` for a {@link Parameter}. */
function requiredBytes(prototype: string, name: string, next: string): number {
  if (/ zmq_msg_(copy|move)\(/.test(prototype)) return MSG_T_SIZE
  // A size can also be a reference, into which C writes the actual size
  const isSize = /^(size_t|_Inout_ (size_t|unsigned int) \*) \w*(size|len)/.test(next)
  return FIXED_BUFFER_SIZES[name] ?? (isSize ? SIZE_IN_NEXT_PARAMETER : 0)
}

function typeOf(declared: string, isMemory: boolean): number {
  if (declared === 'void *') return isMemory ? MEMORY : POINTER
  if (declared === 'const char *') return TEXT
  if (declared.includes('czmq_pollitem')) return POLL_ITEMS
  if (declared === '_Inout_ void **') return REFERENCE
  if (declared.startsWith('_Inout_')) return COUNTER
  if (declared === 'bool') return FLAG
  if (declared === 'va_list') return LIST
  return declared === 'size_t' ? SIZE : NUMBER
}

const MAX_ADDRESS = 2n ** 64n - 1n

function isPointer(value: unknown): boolean {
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
    case NUMBER:
      return isNumber(value)
    case SIZE:
      return isNumber(value) && (value as number) >= 0
    case MEMORY:
      return typeof value === 'object' ? ArrayBuffer.isView(value) : isPointer(value)
    case FUNCTION:
      return isPointer(value) || typeof value === 'function'
    case FLAG:
      return typeof value === 'boolean'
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
  return (isNullish(socket) || isPointer(socket)) && isNumber(fd) && isNumber(events)
}

function throwInvalidArgument({ name, type }: Omit<Parameter, 'bytes'>, value: unknown): never {
  const plain = type > NULLABLE ? type - NULLABLE : type
  if (plain === SIZE && isNumber(value)) throw outOfRange(name, 'a size, which is not negative', value)
  throw invalidType(name, `${TYPE_DESCRIPTIONS[plain]}${type > NULLABLE ? ', or null' : ''}`, value)
}

/** Throws for too many arguments. A missing argument fails its own type check instead. */
function throwTooManyArguments(name: string, most: number): never {
  throw invalidValue(`arguments[${most}]`, `is one too many for ${name}`)
}

/** Throws if C would read or write past the end of a buffer. */
function checkSize({ name, bytes }: Parameter, value: unknown, next: unknown): void {
  if (typeof value !== 'object' || value === null) return
  const there = byteLengthOf(value)
  if (bytes !== SIZE_IN_NEXT_PARAMETER) {
    if (there < bytes) throw outOfRange(name, `memory of ${bytes} bytes at least`, value)
    return
  }
  const size = isPlainArray(next) ? next[0] : next
  if (isNumber(size) && (size as number) > there)
    throw outOfRange('size', `at most ${there}, the size of the buffer`, size)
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

/** Wraps a function so that invalid arguments throw a TypeError or a RangeError with a code. */
export function withArgumentChecks(declaration: Declaration, call: Callable): Callable {
  const { name, variadic } = declaration
  const parameters = parametersOf(declaration)
  const count = parameters.length
  if (variadic === undefined && count <= 4) return fixedArityWrapper(name, parameters, call)
  return (...args: unknown[]) => {
    if (args.length > count && variadic === undefined) throwTooManyArguments(name, count)
    for (const [index, each] of parameters.entries()) checkArgument(each, args[index], args[index + 1])
    while (args.length < count) args.push(null)
    return call(...args)
  }
}

function checkArgument(parameter: Parameter, value: unknown, next: unknown): void {
  if (!matchesType(parameter.type, value)) throwInvalidArgument(parameter, value)
  if (parameter.bytes !== 0) checkSize(parameter, value, next)
}

/**
 * Returns a wrapper for exactly this number of arguments, because creating an argument array would take
 * longer than the call.
 */
function fixedArityWrapper(name: string, parameters: readonly Parameter[], call: Callable): Callable {
  const [a, b, c, d] = parameters as readonly [Parameter, Parameter, Parameter, Parameter]
  switch (parameters.length) {
    case 0:
      return (...more: unknown[]) => {
        if (more.length > 0) throwTooManyArguments(name, 0)
        return call()
      }
    case 1:
      return (first: unknown, ...more: unknown[]) => {
        if (more.length > 0) throwTooManyArguments(name, 1)
        checkArgument(a, first, undefined)
        return call(first)
      }
    case 2:
      return (first: unknown, second: unknown, ...more: unknown[]) => {
        if (more.length > 0) throwTooManyArguments(name, 2)
        checkArgument(a, first, second)
        checkArgument(b, second, undefined)
        return call(first, second)
      }
    case 3:
      return (first: unknown, second: unknown, third: unknown, ...more: unknown[]) => {
        if (more.length > 0) throwTooManyArguments(name, 3)
        checkArgument(a, first, second)
        checkArgument(b, second, third)
        checkArgument(c, third, undefined)
        return call(first, second, third)
      }
    default:
      return (first: unknown, second: unknown, third: unknown, fourth: unknown, ...more: unknown[]) => {
        if (more.length > 0) throwTooManyArguments(name, 4)
        checkArgument(a, first, second)
        checkArgument(b, second, third)
        checkArgument(c, third, fourth)
        checkArgument(d, fourth, undefined)
        return call(first, second, third, fourth)
      }
  }
}

/** Checks variadic arguments, given as pairs of type and value. A string or a pointer may be NULL. */
export function checkVariadicPairs(pairs: readonly unknown[]): void {
  for (let index = 0; index < pairs.length; index += 2) {
    const plain = typeOf(String(pairs[index]), true)
    const type = plain === NUMBER || plain === SIZE ? NUMBER : plain + NULLABLE
    const value = pairs[index + 1]
    if (!matchesType(type, value)) throwInvalidArgument({ name: `variadic[${index / 2}]`, type }, value)
  }
}
