import { constants } from 'node:buffer'
import { constants as system } from 'node:os'
import { DONTWAIT, SNDMORE, SNDTIMEO } from '../generated/constants.ts'
import { addon } from '../library/addon.ts'
import type { Addon } from '../library/addon-interface.ts'
import { setErrno } from '../library/errno.ts'
import type { Pointer } from '../types.ts'
import { callInterruptibly, mayBlock, prepareSend } from './interruptible.ts'
import { frameTooLongError, receiveText as receiveByKoffi, sendText as sendByKoffi } from './messages.ts'
import { isSignalled } from './signals.ts'

/**
 * Sends and receives strings with a single call to the addon. Through koffi, that takes three calls and three
 * times as long, so koffi is used only if the addon is missing, or with `CZMQ_EVENT_LOOP=poll`. C's
 * `zstr_recv` is not used, because it cuts a string at its first NUL.
 *
 * The addon creates separate functions for each socket, which are cached here. Passing the socket's pointer
 * as an argument instead would account for a fifth of each call.
 */

/** The addon's functions for one socket. */
interface SocketFunctions {
  receive: ReturnType<Addon['receiver']>
  send: ReturnType<Addon['sender']>
  sendWithoutFlags: ReturnType<Addon['textSender']>
}

const MAX_CACHED_SOCKETS = 256
/**
 * The cached functions, by socket pointer. Entries need not be removed when a socket is closed: the functions
 * hold only the pointer, so they also work for a later socket at the same address.
 */
const functionsBySocket = new Map<Pointer, SocketFunctions>()

/**
 * Caches the last socket that was used. There is one cache per direction, because many programs receive from
 * one socket and send to another.
 */
interface LastUsed {
  socket: Pointer | undefined
  functions: SocketFunctions | null
}

const lastSender: LastUsed = { socket: undefined, functions: null }
const lastReceiver: LastUsed = { socket: undefined, functions: null }

function getSocketFunctions(socket: Pointer, last: LastUsed): SocketFunctions | null {
  if (socket !== last.socket) {
    last.socket = socket
    last.functions = functionsBySocket.get(socket) ?? createFunctions(socket)
  }
  return last.functions
}

function createFunctions(socket: Pointer): SocketFunctions | null {
  const found = process.env.CZMQ_EVENT_LOOP === 'poll' ? null : addon()
  if (!found) return null
  if (functionsBySocket.size >= MAX_CACHED_SOCKETS) functionsBySocket.clear()
  const made = {
    receive: found.receiver(socket),
    send: found.sender(socket),
    sendWithoutFlags: found.textSender(socket),
  }
  functionsBySocket.set(socket, made)
  return made
}

/**
 * Returns `DONTWAIT` if this thread must wait in time slices (interruptible.ts), so that the addon does not
 * block.
 */
function getBlockingFlags(): number {
  return mayBlock() ? 0 : DONTWAIT
}

/** Sends a string as one frame. Returns -1 with errno set on failure. `text` must not contain NUL. */
export function sendText(socket: Pointer, text: string, flags: number): number {
  const functions = getSocketFunctions(socket, lastSender)
  if (functions === null) return sendByKoffi(socket, text, flags)
  if (!prepareSend(socket, (flags & SNDMORE) !== 0) && flags === 0)
    return sendLastFrame(functions, socket, text)
  const usedFlags = flags | getBlockingFlags()
  const errno = usedFlags === 0 ? functions.sendWithoutFlags(text) : functions.send(text, usedFlags)
  if (errno === undefined) return 0
  if (shouldRetry(errno, flags, usedFlags)) return sendByKoffi(socket, text, flags)
  setErrno(errno)
  return -1
}

/** Sends one frame if the addon can do so without waiting. `text` must not contain NUL. */
export function trySendText(socket: Pointer, text: string, flags: number): boolean {
  const functions = getSocketFunctions(socket, lastSender)
  return functions !== null && functions.send(text, flags | DONTWAIT) === undefined
}

function sendLastFrame(functions: SocketFunctions, socket: Pointer, text: string): number {
  const send = () => {
    const errno = functions.sendWithoutFlags(text)
    if (errno === undefined) return 0
    setErrno(errno)
    return -1
  }
  return callInterruptibly(send, socket, SNDTIMEO)
}

/**
 * Receives one frame as a string. Returns null with errno set on failure.
 *
 * @throws {@link CzmqError} `EMSGSIZE` if the frame is too long for a string; the error's `frames` contains
 *   it.
 */
export function receiveText(socket: Pointer, flags: number): string | null {
  const usedFlags = flags | getBlockingFlags()
  const result = getSocketFunctions(socket, lastReceiver)?.receive(usedFlags)
  if (typeof result === 'string') return result
  if (result === undefined) return receiveByKoffi(socket, flags)
  if (typeof result !== 'number') return decodeFrame(result)
  if (shouldRetry(-result, flags, usedFlags)) return receiveByKoffi(socket, flags)
  setErrno(-result)
  return null
}

/**
 * Whether to retry through koffi: this thread must wait in time slices, or a signal without a listener
 * interrupted the call.
 */
function shouldRetry(errno: number, flags: number, usedFlags: number): boolean {
  if (usedFlags === flags) return errno === system.errno.EINTR && !isSignalled()
  return errno === system.errno.EAGAIN
}

function decodeFrame(frame: Buffer): string {
  if (frame.length > constants.MAX_STRING_LENGTH) throw frameTooLongError(frame)
  return frame.toString()
}
