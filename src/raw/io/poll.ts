import { platform } from '../../common/platform.ts'
import type { Callable } from '../binding/declaration.ts'
import { withEintrRetry } from '../binding/eintr.ts'
import { library } from '../library/library.ts'
import type { PollItem } from '../types.ts'

/** The layout of a `zmq_pollitem_t`: a pointer, a descriptor and two shorts. */
const DESCRIPTOR_SIZE = platform.descriptorSize
const EVENTS_OFFSET = 8 + DESCRIPTOR_SIZE
const REVENTS_OFFSET = EVENTS_OFFSET + 2
const ITEM_SIZE = platform.isWindows ? 24 : 16

const PROTOTYPE = 'int zmq_poll(void * items, int nitems, long timeout)'
let zmqPoll: Callable | undefined

/**
 * Like `C.zmq_poll`, but copies the items into a buffer. Writing into JavaScript objects at the end of the
 * call would crash a worker that was terminated while it waited.
 */
export function poll(items: readonly PollItem[], timeout: number): number {
  zmqPoll ??= withEintrRetry('zmq_poll', library().handle.func(PROTOTYPE) as Callable)
  const memory = Buffer.alloc(items.length * ITEM_SIZE)
  for (const [index, each] of items.entries()) writePollItem(each, memory.subarray(index * ITEM_SIZE))
  const ready = zmqPoll(memory, items.length, timeout) as number
  items.forEach((each, index) => {
    each.revents = memory.readInt16LE(index * ITEM_SIZE + REVENTS_OFFSET)
  })
  return ready
}

const { RLIMIT_NOFILE } = platform.constants

/** The number of descriptors that the process may have open now; more items cannot be polled. */
export function openFilesLimit(): number {
  if (platform.isWindows) return Number.POSITIVE_INFINITY
  const limits = new BigUint64Array(2)
  library().handle.func('int getrlimit(int, void *)')(RLIMIT_NOFILE, limits)
  return Number(limits[0])
}

function writePollItem({ socket, fd, events }: PollItem, memory: Buffer): void {
  memory.writeBigUInt64LE(socket ?? 0n, 0)
  memory.writeInt32LE(fd, 8)
  memory.writeInt16LE(events, EVENTS_OFFSET)
}
