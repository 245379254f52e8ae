import type { Frame } from '../protocol/messages.ts'
import { hasLarger } from '../transport/fragments.ts'
import { SMALLEST } from '../transport/line-speed.ts'

/**
 * The first match is the call's own field, because it precedes the values, and quotes in names are escaped.
 */
const TTL = /,"ttl":\d+/

/**
 * Returns a call's message with a new `ttl`. A message that may be sent in parts is unchanged, because its
 * timeout restarts with each part.
 */
export function withTimeLeft(frames: Frame[], left: number): Frame[] {
  if (hasLarger(frames, SMALLEST)) return frames
  const [delimiter = '', command = '', json, ...attachments] = frames
  return [
    delimiter,
    command,
    String(json).replace(TTL, `,"ttl":${Math.max(0, Math.ceil(left))}`),
    ...attachments,
  ]
}
