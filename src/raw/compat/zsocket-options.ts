import { CzmqError, errnoName, invalidType } from '../../common/errors.ts'
import { platform } from '../../common/platform.ts'
import { native } from '../binding/native.ts'
import * as access from '../io/socket-option-access.ts'
import { type OptionName, type SocketOption, socketOptions } from '../io/socket-options.ts'
import { lastErrno } from '../library/errno.ts'
import type { Memory, Pointer } from '../types.ts'
import type { CompatFunction } from './composition.ts'
import type { ZsocketOptionFunctions } from './zsocket-option-functions.ts'

/** The options that have a `…_bin` setter for 32 bytes, in addition to their string setter. */
export const binaryOptions = ['connect_rid', 'curve_publickey', 'curve_secretkey', 'curve_serverkey'] as const

const STRING_TYPES: readonly string[] = ['text', 'bytes', 'key']

/** Reads an option, and returns the same value as CZMQ's getter. */
export function readOption(zocket: Pointer, name: OptionName): number | string {
  const { number, type, unreadable, replacedBy }: SocketOption = socketOptions[name]
  if (replacedBy) return readOption(zocket, replacedBy[0])
  if (unreadable) return ''
  if (number === null) throw removedOptionError(name)
  const value = STRING_TYPES.includes(type)
    ? readText(zocket, number, type)
    : readNumber(zocket, number, type)
  if (value === null) throw optionError(name, 'zmq_getsockopt')
  return value
}

function readNumber(zocket: Pointer, option: number, type: string): number | null {
  if (!type.endsWith('64') && !isWindowsDescriptor(type)) return access.readInteger(zocket, option)
  const value = access.readInt64(zocket, option)
  return value === null ? null : Number(BigInt.asIntN(32, value))
}

function isWindowsDescriptor(type: string): boolean {
  return type === 'descriptor' && platform.isWindows
}

function readText(zocket: Pointer, option: number, type: string): string | null {
  const bytes = access.readBytes(zocket, option, type === 'key' ? [access.KEY_TEXT_SIZE] : undefined)
  return bytes && truncateAtNul(bytes.toString())
}

function truncateAtNul(value: string): string {
  return value.split('\0', 1)[0] ?? ''
}

/** Sets an option like CZMQ's setter. `ETERM`, from a terminated context, is ignored. */
export function writeOption(zocket: Pointer, name: OptionName, value: number | string | Pointer): void {
  const { number, type, replacedBy }: SocketOption = socketOptions[name]
  for (const each of replacedBy ?? []) writeOption(zocket, each, value)
  if (replacedBy) return
  if (number === null) throw removedOptionError(name)
  if (write(zocket, number, type, value) === -1) throwUnlessTerminated(name)
}

function write(zocket: Pointer, option: number, type: string, value: unknown): number {
  if (type === 'frame') return writeFrame(zocket, option, value as Pointer<'zframe_t'>)
  if (STRING_TYPES.includes(type)) return writeText(zocket, option, value)
  if (typeof value !== 'number' && typeof value !== 'bigint') throw invalidType('value', 'a number', value)
  if (type.endsWith('64')) return access.writeInt64(zocket, option, BigInt(value))
  return access.writeInteger(zocket, option, Number(value))
}

function writeText(zocket: Pointer, option: number, value: unknown): number {
  if (typeof value !== 'string') throw invalidType('value', 'a string', value)
  const bytes = Buffer.from(truncateAtNul(value))
  return access.writeBytes(zocket, option, bytes, bytes.length)
}

function writeFrame(zocket: Pointer, option: number, frame: Pointer<'zframe_t'>): number {
  return access.writeBytes(
    zocket,
    option,
    native.zframe_data(frame) ?? new Uint8Array(0),
    native.zframe_size(frame),
  )
}

/** Sets a binary option. A shorter value is refused, because C always reads 32 bytes. */
function writeBinary(zocket: Pointer, name: (typeof binaryOptions)[number], value: Memory): void {
  if (typeof value !== 'bigint' && value.length < access.KEY_SIZE)
    throw new RangeError(`${name} must have at least 32 bytes; it has ${value.length}`)
  if (access.writeBytes(zocket, socketOptions[name].number, value, access.KEY_SIZE) === -1)
    throwUnlessTerminated(name)
}

function throwUnlessTerminated(name: OptionName): void {
  const error = optionError(name, 'zmq_setsockopt')
  if (error.code !== 'ETERM') throw error
}

function optionError(name: OptionName, syscall: string): CzmqError {
  const errno = lastErrno()
  const code = errnoName(errno)
  return new CzmqError(code, `${code}: ${native.zmq_strerror(errno)}, ${syscall} ${name}`, { errno, syscall })
}

/** Creates the error for an option of libzmq 2 that libzmq 4 does not have. */
export function removedOptionError(name: OptionName): CzmqError {
  const { successor }: SocketOption = socketOptions[name]
  return new CzmqError('ENOTSUP', `libzmq 3 removed the option ${name}; use ${successor}`)
}

function defineGetter(name: OptionName, type: string): [string, CompatFunction] {
  const prototype = `${STRING_TYPES.includes(type) ? 'str!' : 'int'} zsocket_${name}(void * zocket)`
  return [`zsocket_${name}`, { prototype, compose: (zocket: Pointer) => readOption(zocket, name) }]
}

function defineSetter(name: OptionName, type: string): [string, CompatFunction] {
  const parameter = type === 'frame' ? 'void *' : STRING_TYPES.includes(type) ? 'const char *' : 'int'
  const prototype = `void zsocket_set_${name}(void * zocket, ${parameter} ${name})`
  const compose = (zocket: Pointer, value: number | string) => writeOption(zocket, name, value)
  return [`zsocket_set_${name}`, { prototype, compose }]
}

function defineBinarySetter(name: (typeof binaryOptions)[number]): [string, CompatFunction] {
  const prototype = `void zsocket_set_${name}_bin(void * zocket, void * memory_${name})`
  const compose = (zocket: Pointer, value: Memory) => writeBinary(zocket, name, value)
  return [`zsocket_set_${name}_bin`, { prototype, compose }]
}

function defineAccessors(name: OptionName): [string, CompatFunction][] {
  const { type, access }: SocketOption = socketOptions[name]
  const both = [defineGetter(name, type), defineSetter(name, type)]
  return access === 'rw' ? both : both.slice(access === 'r' ? 0 : 1, access === 'r' ? 1 : 2)
}

const optionNames = Object.keys(socketOptions) as OptionName[]

/** The getters and setters, by name. Their interface is generated from the same table. */
export const zsocketOptions = Object.fromEntries([
  ...optionNames.flatMap(defineAccessors),
  ...binaryOptions.map(defineBinarySetter),
]) as Record<keyof ZsocketOptionFunctions, CompatFunction>
