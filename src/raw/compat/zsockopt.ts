import { CzmqError } from '../../common/errors.ts'
import { closeContext, closeSocket, openContext, openSocket } from '../closing/worker-cleanup.ts'
import { samples } from '../io/socket-option-samples.ts'
import { type OptionName, type SocketOption, socketOptions } from '../io/socket-options.ts'
import type { Pointer } from '../types.ts'
import type { CompatFunction } from './composition.ts'
import { readOption, writeOption } from './zsocket-options.ts'

/** The self-test of the socket options of CZMQ 2 and 3. */
export interface ZsockoptFunctions {
  /**
   * C: `int zsockopt_test(bool verbose)`. Sets every option, and throws if reading it back returns a
   * different value.
   */
  zsockopt_test(verbose: boolean): number
}

export const zsockopt: Record<keyof ZsockoptFunctions, CompatFunction> = {
  zsockopt_test: { prototype: 'int zsockopt_test(bool verbose)', compose: selfTest },
}

function selfTest(verbose: boolean): number {
  const names = Object.keys(socketOptions) as OptionName[]
  const missing = names.filter(
    (name) => !withTemporarySocket(samples[name][0], (socket) => tryOption(socket, name)),
  )
  if (verbose) process.stdout.write(` * zsockopt: OK, without ${missing.join(', ')}\n`)
  return 0
}

function withTemporarySocket(type: number, use: (socket: Pointer) => boolean): boolean {
  const context = openContext(0)
  const socket = context && openSocket(context, type, 0)
  try {
    return socket !== null && use(socket)
  } finally {
    if (socket) closeSocket(socket)
    if (context) closeContext(context)
  }
}

/** Sets an option and reads it back. Returns false if libzmq does not have the option. */
function tryOption(socket: Pointer, name: OptionName): boolean {
  const option: SocketOption = socketOptions[name]
  if (option.number === null && !option.replacedBy) return false
  try {
    setAndCompare(socket, name, option)
    return true
  } catch (error) {
    if (option.optional && error instanceof CzmqError && error.code === 'EINVAL') return false
    throw error
  }
}

function setAndCompare(socket: Pointer, name: OptionName, { type, access, unreadable }: SocketOption): void {
  const value = samples[name][1]
  if (value !== undefined && type !== 'frame') writeOption(socket, name, value)
  if (access === 'w') return
  const found = readOption(socket, name)
  if (value !== undefined && !unreadable && found !== value)
    throw new Error(`zsockopt_test: ${name} is ${found}`)
}
