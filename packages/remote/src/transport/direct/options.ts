import type { DirectOptions } from 'czmq/direct'
import { MOST_ATTACHMENTS } from '../../protocol/messages.ts'
import { LARGEST_FRAME } from '../fragmentation.ts'
import { type Heartbeat, heartbeatOptions } from '../heartbeat.ts'

/**
 * Returns the options for direct sockets. A message with too many frames keeps enough of them to be refused
 * as too large.
 */
export function directOptions(
  { heartbeat, spin = 0 }: { heartbeat: Heartbeat; spin?: number | undefined },
  linger: number,
  largestFrame: number,
): DirectOptions {
  const limits = { largestFrame, usualFrame: LARGEST_FRAME, mostFrames: 2 * MOST_ATTACHMENTS }
  return { linger, spin, ...limits, ...heartbeatOptions(heartbeat) }
}
