import type { Frame } from '../protocol/messages.ts'
import { hasFrameLargerThan } from '../transport/fragments.ts'
import { MIN_FRAME_BYTES } from '../transport/line-speed.ts'

/**
 * Matches the field `ttl` in a call's header: the number of milliseconds that the caller will still wait.
 * The first match is always the real field, because `ttl` precedes the arguments, and quotes in the interface
 * and method names are escaped.
 */
const TTL_FIELD = /,"ttl":\d+/

/**
 * Returns a call's message with a new `ttl`. A message that is large enough to be sent in parts is returned
 * unchanged, because its timeout restarts with each part.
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
