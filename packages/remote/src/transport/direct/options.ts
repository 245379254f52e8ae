import type { DirectOptions } from 'czmq/direct'
import { MAX_ATTACHMENTS } from '../../protocol/messages.ts'
import { MAX_FRAME_BYTES } from '../fragmentation.ts'
import { type Heartbeat, toHeartbeatOptions } from '../heartbeat.ts'

/**
 * Returns the options for direct sockets. `mostFrames` is above the limit for attachments, so that a message
 * with too many of them is still recognised and refused with `TooLarge`.
 */
export function createDirectOptions(
  { heartbeat, spin = 0 }: { heartbeat: Heartbeat; spin?: number | undefined },
  linger: number,
  largestFrame: number,
): DirectOptions {
  const limits = { largestFrame, usualFrame: MAX_FRAME_BYTES, mostFrames: 2 * MAX_ATTACHMENTS }
  return { linger, spin, ...limits, ...toHeartbeatOptions(heartbeat) }
}
