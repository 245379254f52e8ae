// Manages the streams in a value that has not been encoded yet, and may never be sent.

import { Cancelled, ServiceNotAvailable } from '../../common/errors.ts'
import { isRefusal } from '../../protocol/received-errors.ts'
import { isStream } from '../streams/stream-iterators.ts'
import { StreamSource } from '../streams/stream-source.ts'
import type { StreamRole, UnreadReason } from '../streams/unread-streams.ts'
import { findByReference } from './by-reference.ts'

const findStreams = (value: unknown): object[] => findByReference(value).filter(isStream)

function findSources(value: unknown): StreamSource[] {
  return findStreams(value).filter(StreamSource.needsClosing).map(StreamSource.of)
}

/**
 * Holds the streams in a value. A held stream stays open, and its `error` event does not cause an uncaught
 * exception. The caller must release each returned `StreamSource`.
 */
export function holdStreams(value: unknown, role: StreamRole): StreamSource[] {
  const sources = findSources(value)
  for (const each of sources) each.hold(role)
  return sources
}

/** Disposes of the streams in a value that will not be sent, unless another call uses them. */
export function discardStreams(
  value: unknown,
  reason: UnreadReason = 'failed',
  role: StreamRole = 'result',
): void {
  for (const each of holdStreams(value, role)) each.release(reason)
}

/** Maps a failed call's error to the `UnreadReason` that is used to release its stream arguments. */
export function toUnreadReason(error: unknown): UnreadReason {
  return error instanceof Cancelled || error instanceof ServiceNotAvailable || isRefusal(error)
    ? 'aborted'
    : 'failed'
}

/**
 * Keeps the streams in a call's arguments open until `result` settles. Use it if the call cannot be
 * encoded yet, because the call is waiting for a hook, a lookup or an earlier call. Returns a promise
 * with the same outcome as `result`.
 */
export function holdArguments(args: unknown, result: Promise<unknown>): Promise<unknown> {
  const sources = holdStreams(args, 'argument')
  if (sources.length === 0) return result
  return result.then(
    (value) => {
      // A hook may have wrapped an argument stream in another stream that is still in use. So release a
      // stream only if it is still in `args` and the result has no streams. Leave all other streams open
      const unwrapped = new Set(findStreams(value).length > 0 ? [] : findSources(args))
      for (const each of sources) unwrapped.has(each) ? each.release('ignored') : each.disown()
      return value
    },
    (error: unknown) => {
      for (const each of sources) each.release(toUnreadReason(error))
      throw error
    },
  )
}
