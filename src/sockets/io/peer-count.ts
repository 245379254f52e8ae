import { readPeerCount } from '../../raw/io/peers.ts'
import type { Core } from './core.ts'

/** Returns the length of `socket.peers`, without building the list. It needs the patched libzmq. */
export function countPeers(core: Core): number {
  if (core.closed) return 0
  core.markUsed(null)
  return readPeerCount(core.pointer)
}
