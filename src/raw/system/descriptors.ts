import { constants } from 'node:fs'
import { platform } from '../../common/platform.ts'
import type { Callable } from '../binding/declaration.ts'
import { koffi } from '../library/koffi.ts'

/** The system calls for waiting on descriptors without the addon. */
export interface DescriptorCalls {
  /** Creates a non-blocking pipe, and returns its read end and write end. */
  pipe: () => [number, number]
  /** Writes one byte, unless the pipe is full. */
  writeByte: (descriptor: number) => void
  /** Reads and discards pending bytes. */
  drain: (descriptor: number) => void
  /**
   * Waits in libuv's thread pool until a descriptor is readable or the timeout expires; then calls `done`.
   */
  poll: (descriptors: readonly number[], milliseconds: number, done: (ready: boolean[]) => void) => void
  /** Returns for each descriptor whether it is readable, without waiting. */
  pollNow: (descriptors: readonly number[]) => boolean[]
  /** Yields the CPU. Returns true on success. */
  yieldCore: () => boolean
}

const POLLIN = 1
/** The size of a `struct pollfd`, which has an int and two shorts. */
const POLLFD_SIZE = 8
const { O_NONBLOCK } = constants
const F_SETFL = 4

let calls: DescriptorCalls | undefined
let drainer: ((descriptor: number) => void) | undefined

/**
 * Returns a function that discards the pending bytes of a pipe, or of the socket that libzmq uses instead on
 * Windows.
 */
export function descriptorDrainer(): (descriptor: number) => void {
  drainer ??= bindDrainer()
  return drainer
}

function bindDrainer(): (descriptor: number) => void {
  const discardBuffer = Buffer.alloc(256)
  if (platform.isWindows) {
    const receive = koffi.load('ws2_32.dll').func('int recv(uintptr_t, void *, int, int)')
    return (descriptor) => receive(descriptor, discardBuffer, discardBuffer.length, 0)
  }
  const read = koffi.load(null).func('int64_t read(int, void *, size_t)')
  return (descriptor) => read(descriptor, discardBuffer, discardBuffer.length)
}

/** Returns the system calls, and binds them on first use. */
export function descriptorCalls(): DescriptorCalls {
  calls ??= bind()
  return calls
}

function bind(): DescriptorCalls {
  const libc = koffi.load(null)
  const pipe = libc.func('int pipe(void *)') as Callable
  // macOS on arm64 passes variadic arguments on the stack
  const fcntl = libc.func('int fcntl(int, int, ...)') as Callable
  const write = libc.func('int64_t write(int, void *, size_t)') as Callable
  const poll = libc.func('int poll(void *, unsigned long, int)')
  const schedYield = libc.func('int sched_yield()') as Callable
  const byte = Buffer.alloc(1)

  return {
    pipe: () => {
      const ends = new Int32Array(2)
      if (pipe(ends) !== 0) throw new Error('cannot create a pipe: too many open files')
      for (const end of ends) fcntl(end, F_SETFL, 'int', O_NONBLOCK)
      return [ends[0] ?? -1, ends[1] ?? -1]
    },
    writeByte: (descriptor) => write(descriptor, byte, 1),
    drain: descriptorDrainer(),
    poll: (descriptors, milliseconds, done) => {
      const memory = newPollFds(descriptors)
      poll.async(memory, descriptors.length, milliseconds, () => done(readPollResults(memory)))
    },
    pollNow: (descriptors) => {
      const memory = newPollFds(descriptors)
      ;(poll as Callable)(memory, descriptors.length, 0)
      return readPollResults(memory)
    },
    yieldCore: () => schedYield() === 0,
  }
}

/**
 * Creates an array of `struct pollfd`. An asynchronous call can use it: the call keeps the Buffer alive, and
 * Node does not move its memory.
 */
function newPollFds(descriptors: readonly number[]): Buffer {
  const memory = Buffer.alloc(descriptors.length * POLLFD_SIZE)
  descriptors.forEach((descriptor, index) => {
    memory.writeInt32LE(descriptor, index * POLLFD_SIZE)
    memory.writeInt16LE(POLLIN, index * POLLFD_SIZE + 4)
  })
  return memory
}

function readPollResults(memory: Buffer): boolean[] {
  const count = memory.length / POLLFD_SIZE
  return Array.from({ length: count }, (_, index) => memory.readInt16LE(index * POLLFD_SIZE + 6) !== 0)
}
