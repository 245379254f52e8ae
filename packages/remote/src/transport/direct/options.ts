import type { DirectOptions } from 'czmq/direct'
import { MAX_ATTACHMENTS } from '../../protocol/messages.ts'
import { MAX_FRAME_BYTES } from '../fragmentation.ts'
import { type Heartbeat, toHeartbeatOptions } from '../heartbeat.ts'

/**
 * Returns the options for direct sockets. The socket's limit on frames (`mostFrames`) is twice the limit on
 * attachments. A message with too many attachments is therefore still received, and can be refused with
 * `TooLarge`.
 */
export function createDirectOptions(
  { heartbeat, spin = 0 }: { heartbeat: Heartbeat; spin?: number | undefined },
  linger: number,
  largestFrame: number,
): DirectOptions {
  const limits = { largestFrame, usualFrame: MAX_FRAME_BYTES, mostFrames: 2 * MAX_ATTACHMENTS }
  return { linger, spin, ...limits, ...toHeartbeatOptions(heartbeat) }
}
