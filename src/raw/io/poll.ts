import { platform } from '../../common/platform.ts'
import { withEintrRetry } from '../binding/eintr.ts'
import { bindLazily } from '../binding/lazy.ts'
import type { PollItem } from '../types.ts'

/** The layout of a `zmq_pollitem_t`: a pointer, a descriptor and two shorts. */
const DESCRIPTOR_SIZE = platform.descriptorSize
const EVENTS_OFFSET = 8 + DESCRIPTOR_SIZE
const REVENTS_OFFSET = EVENTS_OFFSET + 2
const ITEM_SIZE = platform.isWindows ? 24 : 16

const getPoll = bindLazily({
  zmqPoll: (source) => withEintrRetry('zmq_poll', source.func('int zmq_poll(void *, int, long)')),
})

/** The poll items in C's layout. One buffer is enough, because `zmq_poll` calls no JavaScript. */
let bytes = new Uint8Array(0)
/** A view for filling in `bytes`. C receives `bytes` itself, because Deno cannot pass a DataView. */
let memory = new DataView(bytes.buffer)

/**
 * Calls `zmq_poll` with a copy of the items in C's layout, and then writes `revents` back into them. The
 * items are not passed to koffi directly for two reasons. koffi would replace them with new objects, and it
 * would crash if the worker was terminated during the wait.
 */
export function poll(items: readonly PollItem[], timeout: number): number {
  const { zmqPoll } = getPoll()
  const size = Math.max(items.length, 1) * ITEM_SIZE
  if (bytes.length < size) {
    bytes = new Uint8Array(2 * size)
    memory = new DataView(bytes.buffer)
  }
  items.forEach(writePollItem)
  const ready = zmqPoll(bytes, items.length, timeout) as number
  items.forEach(readEvents)
  return ready
}

const { RLIMIT_NOFILE } = platform.constants
const getLimitFunctions = bindLazily({ getrlimit: 'int getrlimit(int, void *)' })
/** A `struct rlimit`: the current limit, and the maximum. */
const limits = new BigUint64Array(2)

/**
 * Returns the process's current limit on open descriptors, which is also the maximum number of poll items.
 * It is read each time, because another process can change it.
 */
export function openFilesLimit(): number {
  if (platform.isWindows) return Number.POSITIVE_INFINITY
  getLimitFunctions().getrlimit(RLIMIT_NOFILE, limits)
  return Number(limits[0])
}

function writePollItem({ socket, fd, events }: PollItem, index: number): void {
  const start = index * ITEM_SIZE
  memory.setBigUint64(start, socket ?? 0n, true)
  memory.setInt32(start + 8, Number(fd ?? 0), true)
  memory.setInt16(start + EVENTS_OFFSET, Number(events), true)
  memory.setInt16(start + REVENTS_OFFSET, 0, true)
}

function readEvents(item: PollItem, index: number): void {
  item.revents = memory.getInt16(index * ITEM_SIZE + REVENTS_OFFSET, true)
}
