import type { DirectOptions } from 'czmq/direct'
import { MAX_ATTACHMENTS } from '../../protocol/messages.ts'
import { MAX_FRAME_BYTES } from '../fragmentation.ts'
import { type Heartbeat, toHeartbeatOptions } from '../heartbeat.ts'

/**
 * Returns the options for direct sockets. A message with too many frames keeps enough of them to be refused
 * as too large.
 */
export function createDirectOptions(
  { heartbeat, spin = 0 }: { heartbeat: Heartbeat; spin?: number | undefined },
  linger: number,
  largestFrame: number,
): DirectOptions {
  const limits = { largestFrame, usualFrame: MAX_FRAME_BYTES, mostFrames: 2 * MAX_ATTACHMENTS }
  return { linger, spin, ...limits, ...toHeartbeatOptions(heartbeat) }
}
