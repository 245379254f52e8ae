import { readdirSync, readFileSync } from 'node:fs'

const EPOLLIN = 1

/**
 * Counts the descriptors that a thread of this process polls, but not for input. They include each connection
 * that libzmq has stopped reading because its queue is full. Only for Linux.
 */
export function countPausedDescriptors(): number {
  return readdirSync('/proc/self/fdinfo')
    .flatMap(readEventMasks)
    .filter((mask) => (mask & EPOLLIN) === 0).length
}

/** Returns the event mask of each descriptor in an epoll set, or nothing for another kind of descriptor. */
function readEventMasks(descriptor: string): number[] {
  try {
    const text = readFileSync(`/proc/self/fdinfo/${descriptor}`, 'latin1')
    return [...text.matchAll(/^tfd:.*events: +(\w+)/gm)].map(([, mask = '']) => Number.parseInt(mask, 16))
  } catch {
    // The descriptor was closed after the folder was listed
    return []
  }
}
