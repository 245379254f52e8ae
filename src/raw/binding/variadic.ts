import { invalidType, invalidValue } from '../../common/errors.ts'
import { koffi } from '../library/koffi.ts'
import { library } from '../library/library.ts'
import type { Pointer, Ref, Variadic } from '../types.ts'
import type { Callable, VariadicKind } from './declaration.ts'
import { copyAndFreeString, free, readPointer } from './memory.ts'
import { checkVariadicPairs } from './parameters.ts'

/**
 * Binds variadic functions, for which koffi needs the type of each argument. The types are derived in one of
 * three ways:
 *
 * - from a printf format;
 * - from a picture, CZMQ's string with one letter for each value, as in `zsock_send`;
 * - from the function's kind, if it takes a NULL-terminated list of strings or pointers.
 *
 * `%n`, and formats that do not match their arguments, are rejected, because both would corrupt memory.
 */

type TypeValuePairs = unknown[]

/** Binds a variadic function. The wrapper takes the same arguments as C, and passes their types to koffi. */
export function bindVariadic(name: string, prototype: string, kind: VariadicKind): Callable {
  const plain = library().handle.func(prototype) as unknown as Callable
  const fixed = prototype.slice(prototype.indexOf('(')).split(',').length - 1
  const call: Callable = (...args) => {
    checkVariadicPairs(args.slice(fixed))
    return plain(...args)
  }
  return WRAPPERS_BY_KIND[kind](call, fixed, name)
}

const WRAPPERS_BY_KIND: Record<VariadicKind, (call: Callable, fixed: number, name: string) => Callable> = {
  format:
    (call, fixed, name) =>
    (...args) => {
      const format: unknown = args[fixed - 1]
      return call(...args.slice(0, fixed), ...toFormatArguments(name, format, args.slice(fixed)))
    },
  strings:
    (call, fixed) =>
    (...args) =>
      call(...args.slice(0, fixed), ...toNullTerminatedArguments('const char *', args.slice(fixed))),
  pointers:
    (call, fixed) =>
    (...args) =>
      call(...args.slice(0, fixed), ...toNullTerminatedArguments('void *', args.slice(fixed))),
  'string-refs': (call, fixed) => withOutputReferences(call, fixed, copyAndFreeString),
  matches: (call, fixed) => withOutputReferences(call, fixed, readString),
  send:
    (call) =>
    (self, picture: unknown, ...args) =>
      call(self, picture, ...toPictureArguments(picture, args, SEND_PICTURE_TYPES)),
  bsend:
    (call) =>
    (self, picture: unknown, ...args) =>
      call(self, picture, ...toPictureArguments(picture, args, BSEND_PICTURE_TYPES)),
  recv:
    (call) =>
    (self, picture: unknown, ...args) =>
      receivePicture(call, self, picture, args, RECV_PICTURE_SLOTS),
  brecv:
    (call) =>
    (self, picture: unknown, ...args) =>
      receivePicture(call, self, picture, args, BRECV_PICTURE_SLOTS),
}

/**
 * Returns the type and value of each argument, followed by the NULL that ends the list in C. The caller may
 * pass that NULL or omit it.
 */
function toNullTerminatedArguments(type: string, args: unknown[]): TypeValuePairs {
  const end = args.indexOf(null)
  const given = end < 0 ? args : args.slice(0, end)
  return [...given.flatMap((each) => [type, each]), 'void *', null]
}

const SIGNED_TYPES: Record<string, string> = {
  '': 'int',
  hh: 'int',
  h: 'int',
  l: 'long',
  ll: 'int64_t',
  z: 'size_t',
  j: 'int64_t',
  t: 'int64_t',
}
const UNSIGNED_TYPES: Record<string, string> = {
  '': 'unsigned int',
  hh: 'unsigned int',
  h: 'unsigned int',
  l: 'unsigned long',
  ll: 'uint64_t',
  z: 'size_t',
  j: 'uint64_t',
  t: 'uint64_t',
}
const FLOAT_TYPES: Record<string, string> = { '': 'double', l: 'double' }
/** Conversions that must not have a length modifier, because it would make C read wide characters. */
const TYPES_WITHOUT_MODIFIER: Record<string, string> = { c: 'int', s: 'const char *', p: 'void *' }

/**
 * Derives the types of printf arguments from the format. Rejects `%n`, and any format that does not match its
 * arguments, which would make C read arbitrary stack memory.
 */
function toFormatArguments(name: string, format: unknown, args: unknown[]): TypeValuePairs {
  if (format === null && args.length === 0) return []
  if (typeof format !== 'string') throw invalidType('format', 'a string', format)

  const types: string[] = []
  for (const match of format.matchAll(/%([-+ #0]*)(\*|\d+)?(?:\.(\*|\d+))?(hh|h|ll|l|z|j|t)?(.)?/gs)) {
    if (match[5] === '%') continue
    if (match[2] === '*') types.push('int')
    if (match[3] === '*') types.push('int')
    types.push(requireConversionType(match[4] ?? '', match[5] ?? ''))
  }

  if (types.length !== args.length) {
    throw invalidValue(
      'format',
      `of ${name} needs ${types.length} arguments, but got ${args.length}. To pass text unchanged, use the format '%s'`,
    )
  }

  return types.flatMap((type, index) => [type, args[index]])
}

function requireConversionType(length: string, letter: string): string {
  const type = conversionType(length, letter)
  if (type !== undefined) return type
  throw invalidValue('format', `has a conversion that is not allowed here: %${length}${letter}`)
}

function conversionType(length: string, letter: string): string | undefined {
  if (/^[di]$/.test(letter)) return SIGNED_TYPES[length]
  if (/^[uxXo]$/.test(letter)) return UNSIGNED_TYPES[length]
  if (/^[eEfFgGaA]$/.test(letter)) return FLOAT_TYPES[length]
  return length === '' ? TYPES_WITHOUT_MODIFIER[letter] : undefined
}

function withOutputReferences(
  call: Callable,
  fixed: number,
  read: (pointer: Pointer) => string | null,
): Callable {
  return (...args) => {
    const first = fixed - 1
    const refs = args.slice(first).filter((each) => each !== null) as Ref<string>[]
    for (const each of refs) checkReference(each)

    const cells = refs.map(() => new BigUint64Array(1))
    const [head, ...rest] = cells
    const result = call(
      ...args.slice(0, first),
      head ?? null,
      ...toNullTerminatedArguments('void *', rest),
    ) as number

    refs.forEach((ref, index) => {
      const pointer = readPointer(cells[index] as BigUint64Array)
      ref[0] = pointer === null ? null : read(pointer)
    })
    return result
  }
}

/** Checks an output reference. This must happen before the call, or the value that C writes would be lost. */
function checkReference(value: unknown): void {
  if (!Array.isArray(value))
    throw invalidType('variadic', 'an array, whose first element receives the result', value)
}

function readString(pointer: Pointer): string | null {
  return koffi.decode(pointer, 'char', -1) as string
}

const SEND_PICTURE_TYPES: Record<string, string[]> = {
  i: ['int'],
  1: ['int'],
  2: ['int'],
  4: ['uint32_t'],
  8: ['uint64_t'],
  u: ['unsigned int'],
  s: ['const char *'],
  b: ['const void *', 'size_t'],
  c: ['void *'],
  f: ['void *'],
  h: ['void *'],
  l: ['void *'],
  U: ['void *'],
  p: ['void *'],
  m: ['void *'],
  z: [],
}
const BSEND_PICTURE_TYPES: Record<string, string[]> = {
  1: ['int'],
  2: ['int'],
  4: ['uint32_t'],
  8: ['uint64_t'],
  s: ['const char *'],
  S: ['const char *'],
  c: ['void *'],
  f: ['void *'],
  u: ['void *'],
  m: ['void *'],
  p: ['void *'],
}

function toPictureArguments(
  picture: unknown,
  args: Variadic[],
  letters: Record<string, string[]>,
): TypeValuePairs {
  const types = parsePicture(picture, letters).flatMap((letter) => letters[letter] ?? [])
  if (types.length !== args.length) throw argumentCountError(picture, types.length, args.length)
  return types.flatMap((type, index) => [type, args[index]])
}

function parsePicture(picture: unknown, letters: object): string[] {
  if (typeof picture !== 'string') throw invalidType('picture', 'a string', picture)
  const unknown = [...picture].find((letter) => !Object.hasOwn(letters, letter))
  if (unknown !== undefined)
    throw invalidValue('picture', `has a letter that this function does not know: '${unknown}'`)
  return [...picture]
}

function argumentCountError(picture: unknown, wanted: number, got: number): TypeError {
  return invalidValue('picture', `'${String(picture)}' needs ${wanted} arguments, but got ${got}`)
}

/** The memory into which C writes one value of a picture, and the function that reads the value. */
interface OutputSlot {
  /** How many arguments the letter takes: `b` takes the bytes and their size. */
  argumentCount: number
  allocateCells: () => NodeJS.TypedArray[]
  read: (cells: NodeJS.TypedArray[]) => unknown[]
}

const numberSlot = (cell: () => Int32Array | Uint8Array | Uint16Array | Uint32Array): OutputSlot => ({
  argumentCount: 1,
  allocateCells: () => [cell()],
  read: ([value]) => [value?.[0]],
})
const pointerSlot: OutputSlot = {
  argumentCount: 1,
  allocateCells: () => [new BigUint64Array(1)],
  read: ([cell]) => [readPointer(cell as BigUint64Array)],
}
const uint64Slot: OutputSlot = {
  argumentCount: 1,
  allocateCells: () => [new BigUint64Array(1)],
  read: ([cell]) => [cell?.[0]],
}
const freshStringSlot: OutputSlot = {
  ...pointerSlot,
  read: ([cell]) => [readCellString(cell as BigUint64Array, copyAndFreeString)],
}
const borrowedStringSlot: OutputSlot = {
  ...pointerSlot,
  read: ([cell]) => [readCellString(cell as BigUint64Array, readString)],
}
const bytesSlot: OutputSlot = {
  argumentCount: 2,
  allocateCells: () => [new BigUint64Array(1), new BigUint64Array(1)],
  read: ([data, size]) => {
    const length = Number(size?.[0] ?? 0)
    const from = readPointer(data as BigUint64Array)
    return [from === null ? null : copyAndFreeBytes(from, length), length]
  },
}
const RECV_PICTURE_SLOTS: Record<string, OutputSlot> = {
  i: numberSlot(() => new Int32Array(1)),
  1: numberSlot(() => new Uint8Array(1)),
  2: numberSlot(() => new Uint16Array(1)),
  4: numberSlot(() => new Uint32Array(1)),
  8: uint64Slot,
  u: numberSlot(() => new Uint32Array(1)),
  s: freshStringSlot,
  b: bytesSlot,
  c: pointerSlot,
  f: pointerSlot,
  h: pointerSlot,
  l: pointerSlot,
  U: pointerSlot,
  p: pointerSlot,
  m: pointerSlot,
  z: { argumentCount: 0, allocateCells: () => [], read: () => [] },
}
const BRECV_PICTURE_SLOTS: Record<string, OutputSlot> = {
  1: RECV_PICTURE_SLOTS[1] as OutputSlot,
  2: RECV_PICTURE_SLOTS[2] as OutputSlot,
  4: RECV_PICTURE_SLOTS[4] as OutputSlot,
  8: uint64Slot,
  s: borrowedStringSlot,
  S: freshStringSlot,
  c: pointerSlot,
  f: pointerSlot,
  u: pointerSlot,
  m: pointerSlot,
  p: pointerSlot,
}

function readCellString(cell: BigUint64Array, read: (pointer: Pointer) => string | null): string | null {
  const from = readPointer(cell)
  return from === null ? null : read(from)
}

function copyAndFreeBytes(from: Pointer, length: number): Buffer {
  const copy = Buffer.from(koffi.decode(from, 'uint8_t', length) as Uint8Array)
  free(from)
  return copy
}

/**
 * Calls a function that receives the values of a picture. C writes each value into a temporary typed array.
 * If the call succeeds, the values are stored in the caller's one-element arrays.
 */
function receivePicture(
  call: Callable,
  self: unknown,
  picture: unknown,
  args: unknown[],
  letters: Record<string, OutputSlot>,
): number {
  const slots = parsePicture(picture, letters).map((letter) => letters[letter] as OutputSlot)
  const wanted = slots.reduce((sum, slot) => sum + slot.argumentCount, 0)
  if (wanted !== args.length) throw argumentCountError(picture, wanted, args.length)
  for (const each of args) if (each !== null) checkReference(each)

  const cells = slots.map((slot) => slot.allocateCells())
  const result = call(self, picture, ...cells.flat().flatMap((cell) => ['void *', cell])) as number
  if (result !== 0) return result

  slots
    .flatMap((slot, index) => slot.read(cells[index] ?? []))
    .forEach((value, index) => {
      const ref = args[index] as Ref<unknown> | null
      if (ref !== null) ref[0] = value ?? null
    })
  return result
}
