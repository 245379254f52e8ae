import { types } from 'node:util'
import { sizeOf } from '../../common/arguments.ts'
import { invalidType, invalidValue, outOfRange } from '../../common/errors.ts'
import { MSG_T_SIZE, type PollItem } from '../types.ts'
import type { Callable, Declaration } from './declaration.ts'

/**
 * What can be known of an argument before C is entered. koffi takes a number or a text for a pointer, and `undefined` for
 * NULL; C then reads whatever is there. A pointer of the right type that points nowhere is nobody's to know.
 * The prototypes say what each parameter is, and the names of their parameters whether it may be NULL. A check costs 4 ns for a pointer, and
 * about 45 ns for `zmq_send`.
 */

/** The types that prototypes have, as far as JavaScript tells them apart. */
const POINTER = 1
const MEMORY = 2
const FUNCTION = 3
const TEXT = 4
const REFERENCE = 5
const ITEMS = 6
const NUMBER = 7
const SIZE = 8
const FLAG = 9
const LIST = 10
const COUNTER = 11
/** Added to a type that may be NULL. */
const OR_NULL = 16

const EXPECTED: Record<number, string> = {
  [POINTER]: 'a pointer of C, which is a bigint',
  [MEMORY]: 'a Uint8Array or a pointer of C',
  [FUNCTION]: 'a function or a pointer of C',
  [TEXT]: 'a string',
  [REFERENCE]: 'an array, whose first element is a pointer of C or null',
  [COUNTER]: 'an array, whose first element is a number',
  [ITEMS]: 'an item to poll, or an array of them',
  [NUMBER]: 'a number',
  [SIZE]: 'a size',
  [FLAG]: 'a boolean',
  [LIST]: 'an array',
}

interface Parameter {
  readonly name: string
  readonly type: number
  /** How many bytes C reads or writes there: {@link AS_NEXT}, or 0 where that is not known. */
  readonly bytes: number
}

/** The next parameter says how many. */
const AS_NEXT = -1
/** Memory of the same size everywhere, by the names of parameters: a `zmq_msg_t`, keys as bytes and as text. */
const BYTES: Record<string, number> = {
  msg: MSG_T_SIZE,
  public_key: 32,
  secret_key: 32,
  curve_publickey: 32,
  curve_secretkey: 32,
  curve_serverkey: 32,
  z85_public_key: 41,
  z85_secret_key: 41,
}

/** Reads a prototype. In the names of its parameters `null_` says that it may be NULL, `memory_` that it is of any type. */
function parametersOf({ prototype, callbacks, variadic }: Declaration): Parameter[] {
  const list = prototype.slice(prototype.indexOf('(') + 1, -1)
  if (list === '') return []
  const fixed = list.split(', ').filter((each) => each !== '...')
  return fixed.map((each, index) => {
    const [, declared = '', marks = '', name = ''] = /^(.*?) ?((?:null_)?(?:memory_)?)(\w+)$/.exec(each) ?? []
    // The first of those into which C writes texts has a name of its own
    const isOut = index === fixed.length - 1 && (variadic === 'string-refs' || variadic === 'matches')
    const special = callbacks.includes(index) ? FUNCTION : isOut ? LIST : null
    const type = special ?? typeOf(declared, marks.includes('memory_'))
    const bytes = type === MEMORY ? bytesOf(prototype, name, fixed[index + 1] ?? '') : 0
    return { name, type: marks.startsWith('null_') ? type + OR_NULL : type, bytes }
  })
}

/** See `bytes` of {@link Parameter}. */
function bytesOf(prototype: string, name: string, next: string): number {
  if (/ zmq_msg_(copy|move)\(/.test(prototype)) return MSG_T_SIZE
  // Behind an array C writes how much there was
  const isSize = /^(size_t|_Inout_ (size_t|unsigned int) \*) \w*(size|len)/.test(next)
  return BYTES[name] ?? (isSize ? AS_NEXT : 0)
}

function typeOf(declared: string, isMemory: boolean): number {
  if (declared === 'void *') return isMemory ? MEMORY : POINTER
  if (declared === 'const char *') return TEXT
  if (declared.includes('czmq_pollitem')) return ITEMS
  if (declared === '_Inout_ void **') return REFERENCE
  if (declared.startsWith('_Inout_')) return COUNTER
  if (declared === 'bool') return FLAG
  if (declared === 'va_list') return LIST
  return declared === 'size_t' ? SIZE : NUMBER
}

const LAST_ADDRESS = 2n ** 64n - 1n

function isPointer(value: unknown): boolean {
  return typeof value === 'bigint' && value > 0n && value <= LAST_ADDRESS
}

function isNumber(value: unknown): boolean {
  return typeof value === 'number' ? Number.isFinite(value) : typeof value === 'bigint'
}

/** Whether a value can be such an argument. */
function fits(type: number, value: unknown): boolean {
  if (isNothing(value)) return type > OR_NULL
  switch (type & (OR_NULL - 1)) {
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
      return isList(value) && (isNothing(value[0]) || isPointer(value[0]))
    case COUNTER:
      return isList(value) && isNumber(value[0])
    case LIST:
      return isList(value)
    case ITEMS:
      return isList(value) ? value.every(isItem) : isItem(value)
    default:
      return false
  }
}

function isNothing(value: unknown): boolean {
  return value === null || value === undefined
}

/** A proxy may change what it has between two looks. */
function isList(value: unknown): value is unknown[] {
  return !types.isProxy(value) && Array.isArray(value)
}

/** A `zmq_pollitem_t`. */
function isItem(value: unknown): boolean {
  if (typeof value !== 'object' || value === null || types.isProxy(value)) return false
  const { socket, fd, events } = value as Partial<PollItem>
  return (isNothing(socket) || isPointer(socket)) && isNumber(fd) && isNumber(events)
}

function refuse({ name, type }: Omit<Parameter, 'bytes'>, value: unknown): never {
  const plain = type > OR_NULL ? type - OR_NULL : type
  if (plain === SIZE && isNumber(value)) throw outOfRange(name, 'a size, which is not negative', value)
  throw invalidType(name, `${EXPECTED[plain]}${type > OR_NULL ? ', or null' : ''}`, value)
}

/** What is missing is refused as the argument that it should be. */
function refuseMore(name: string, most: number): never {
  throw invalidValue(`arguments[${most}]`, `is one too many for ${name}`)
}

/** C must not go beyond the end of an array. */
function checkSize({ name, bytes }: Parameter, value: unknown, next: unknown): void {
  if (typeof value !== 'object' || value === null) return
  const there = bytesIn(value)
  if (bytes !== AS_NEXT) {
    if (there < bytes) throw outOfRange(name, `memory of ${bytes} bytes at least`, value)
    return
  }
  const size = isList(next) ? next[0] : next
  if (isNumber(size) && (size as number) > there)
    throw outOfRange('size', `at most ${there}, the size of the buffer`, size)
}

/** How many bytes C may use of a view. */
export function bytesIn(value: object): number {
  return types.isDataView(value) ? viewSize(value) : sizeOf(value as Uint8Array)
}

/** Whatever its own `byteLength` says; 0 where the memory is gone, which the real one throws for. */
function viewSize(view: DataView): number {
  try {
    return Reflect.get(DataView.prototype, 'byteLength', view) as number
  } catch {
    return 0
  }
}

/** The same function, which throws a TypeError or a RangeError with a code for what cannot be its arguments. */
export function checked(declaration: Declaration, call: Callable): Callable {
  const { name, variadic } = declaration
  const parameters = parametersOf(declaration)
  const count = parameters.length
  if (variadic === undefined && count <= 4) return checkedFew(name, parameters, call)
  return (...args: unknown[]) => {
    if (args.length > count && variadic === undefined) refuseMore(name, count)
    for (const [index, each] of parameters.entries()) check(each, args[index], args[index + 1])
    while (args.length < count) args.push(null)
    return call(...args)
  }
}

function check(parameter: Parameter, value: unknown, next: unknown): void {
  if (!fits(parameter.type, value)) refuse(parameter, value)
  if (parameter.bytes !== 0) checkSize(parameter, value, next)
}

/** One for each number of arguments, because to make an array of them would take longer than the call. */
function checkedFew(name: string, parameters: readonly Parameter[], call: Callable): Callable {
  const [a, b, c, d] = parameters as readonly [Parameter, Parameter, Parameter, Parameter]
  switch (parameters.length) {
    case 0:
      return (...more: unknown[]) => {
        if (more.length > 0) refuseMore(name, 0)
        return call()
      }
    case 1:
      return (first: unknown, ...more: unknown[]) => {
        if (more.length > 0) refuseMore(name, 1)
        check(a, first, undefined)
        return call(first)
      }
    case 2:
      return (first: unknown, second: unknown, ...more: unknown[]) => {
        if (more.length > 0) refuseMore(name, 2)
        check(a, first, second)
        check(b, second, undefined)
        return call(first, second)
      }
    case 3:
      return (first: unknown, second: unknown, third: unknown, ...more: unknown[]) => {
        if (more.length > 0) refuseMore(name, 3)
        check(a, first, second)
        check(b, second, third)
        check(c, third, undefined)
        return call(first, second, third)
      }
    default:
      return (first: unknown, second: unknown, third: unknown, fourth: unknown, ...more: unknown[]) => {
        if (more.length > 0) refuseMore(name, 4)
        check(a, first, second)
        check(b, second, third)
        check(c, third, fourth)
        check(d, fourth, undefined)
        return call(first, second, third, fourth)
      }
  }
}

/** Checks variable arguments, of which each comes behind its type. A text or a pointer may be NULL. */
export function checkPairs(pairs: readonly unknown[]): void {
  for (let index = 0; index < pairs.length; index += 2) {
    const plain = typeOf(String(pairs[index]), true)
    const type = plain === NUMBER || plain === SIZE ? NUMBER : plain + OR_NULL
    const value = pairs[index + 1]
    if (!fits(type, value)) refuse({ name: `variadic[${index / 2}]`, type }, value)
  }
}
