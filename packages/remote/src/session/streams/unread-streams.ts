// Decides whether to close an unread stream once no call needs it. A stream is unread if the peer never
// requested an item. Such a stream still belongs to the program, which may send it again, read it, or
// share it with other callers.

import { Socket } from 'node:net'
import { Duplex, Readable, Transform } from 'node:stream'
import { ReadableStream } from 'node:stream/web'
import { types } from 'node:util'
import { Inflow } from './inflow.ts'
import { REMOTE_STREAM } from './stream-iterators.ts'
import type { CancelReason } from './stream-port.ts'

/**
 * Why a stream will not be sent. This is a `CancelReason`, or one of:
 *
 * - `ignored`: the call succeeded without sending the stream's items.
 * - `aborted`: the call was cancelled or never executed.
 */
export type UnreadReason = CancelReason | 'ignored' | 'aborted'

/**
 * Whether a stream is an argument or a result of its call. A stream that is nested in an item of another
 * stream counts as a result.
 */
export type StreamRole = 'argument' | 'result'

/** A stream from which no item was requested. */
export interface UnreadStream {
  readonly stream: object
  /** The stream's iterator, if it was requested. */
  readonly iterator: object | null
  readonly role: StreamRole
  readonly reason: UnreadReason
}

/** Returns what to do with an unread stream. */
export function chooseDisposal(unread: UnreadStream): 'keep' | 'drain' | 'close' {
  if (isInUse(unread)) return 'keep'
  if (unread.reason === 'closed') return 'close'
  // Drain the output of a child process. The child would die of SIGPIPE if its output were closed, and would
  // block if its output were not read
  if (isChildOutput(unread.stream)) return 'drain'
  const mustClose = unread.role === 'argument' ? mustCloseArgument(unread) : mustCloseResult(unread)
  return mustClose ? 'close' : 'keep'
}

/**
 * Whether to close an unread stream in a call's arguments.
 *
 * A closed iterator looks complete, so a later reader would silently miss its items. Generators are
 * therefore never closed, and other local iterators are closed only if the peer has dropped them.
 */
function mustCloseArgument({ stream, iterator, reason }: UnreadStream): boolean {
  if (types.isGeneratorObject(iterator)) return false
  if (reason === 'dropped') return true
  if (stream instanceof Inflow) return stream.isUnread
  if (stream instanceof Readable) return reason === 'aborted' || hasCleanup(stream)
  return stream instanceof ReadableStream
}

function mustCloseResult({ stream, iterator, reason }: UnreadStream): boolean {
  if (reason === 'dropped' || REMOTE_STREAM in stream || stream instanceof ReadableStream) return true
  if (reason === 'ignored')
    return stream instanceof Readable && ownsResource(stream) && !(stream instanceof Socket)
  return stream instanceof Readable
    ? hasCleanup(stream) || isWebAdapter(stream)
    : !types.isGeneratorObject(iterator)
}

let webAdapterSource: string | undefined

/**
 * Whether a stream comes from `Readable.fromWeb`. Such a stream differs from a program's own
 * `new Readable({ destroy })` only in the code of that function, so compare that code with a sample's.
 */
function isWebAdapter(stream: Readable): boolean {
  if (!Object.hasOwn(stream, '_destroy')) return false
  webAdapterSource ??= Readable.fromWeb(new ReadableStream())._destroy.toString()
  return String(Reflect.get(stream, '_destroy')) === webAdapterSource
}

/**
 * Whether the program itself is reading or writing a stream. A method can return such a stream by accident,
 * for example as the return value of `pipe` or `socket.end`.
 */
function isInUse({ stream, role, reason }: UnreadStream): boolean {
  if (stream instanceof ReadableStream) return stream.locked
  if (!(stream instanceof Readable)) return false
  // Ignore pending writes to a `Transform`, because that data is only waiting for the stream's own reader
  const isWriting = stream instanceof Duplex && !(stream instanceof Transform) && stream.writableLength > 0
  const hasReader = stream.listenerCount('data') + stream.listenerCount('readable') > 0
  const wasUsed = role === 'result' && reason === 'ignored' && stream.readableFlowing !== null
  return isWriting || hasReader || wasUsed
}

/** Whether a stream's class overrides `_destroy`, and so probably holds a resource such as a file. */
function ownsResource(stream: Readable): boolean {
  return (Object.getPrototypeOf(stream) as Readable)._destroy !== Readable.prototype._destroy
}

/**
 * Whether closing a stream may release a resource, either directly or through a `close` listener that
 * `pipeline` or the program has added.
 */
function hasCleanup(stream: Readable): boolean {
  // Ignore the `close` listeners that `pipe` adds, because they release nothing. Their number equals the
  // number of `unpipe` listeners, because `pipe` adds one of each
  return ownsResource(stream) || stream.listenerCount('close') > stream.listenerCount('unpipe')
}

/**
 * Whether a stream appears to be the stdout or stderr of a child process. Node has no class for these
 * streams. They are sockets without an address, server or `fd`, to which Node has added a `close` listener.
 */
export function isChildOutput(stream: object): stream is Socket {
  if (!(stream instanceof Socket) || stream.connecting || stream.remoteAddress !== undefined) return false
  return !Reflect.get(stream, 'server') && !('fd' in stream) && stream.listenerCount('close') > 0
}
