import type { Frame } from '../protocol/messages.ts'
import { hasFrameLargerThan } from '../transport/fragments.ts'
import { MIN_FRAME_BYTES } from '../transport/line-speed.ts'

/**
 * Matches the `ttl` of a call's header. The first match is never part of a value or a name, because the field
 * precedes the values, and quotes in names are escaped.
 */
const TTL_FIELD = /,"ttl":\d+/

/**
 * Returns a call's message with a new `ttl`. A message that may be sent in parts is unchanged, because its
 * timeout restarts with each part.
 */
export function withTimeLeft(frames: Frame[], timeLeft: number): Frame[] {
  if (hasFrameLargerThan(frames, MIN_FRAME_BYTES)) return frames
  const [delimiter = '', command = '', json, ...attachments] = frames
  return [
    delimiter,
    command,
    String(json).replace(TTL_FIELD, `,"ttl":${Math.max(0, Math.ceil(timeLeft))}`),
    ...attachments,
  ]
}
