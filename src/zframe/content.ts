import { sizeOf } from '../common/arguments.ts'
import { outOfRange } from '../common/errors.ts'
import { failure } from '../guards/failure.ts'
import { copyBytesInto } from '../raw/binding/memory.ts'
import { C } from '../raw/index.ts'
import { MSG_T_SIZE, type Pointer } from '../raw/types.ts'

/** The smallest allocation that `requireMemory` checks. */
const MIN_PROBE_BYTES = 1 << 20

/** Copies a frame's content to the start of `target`, and returns its size. */
export function readContentInto(frame: Pointer<'zframe_t'>, target: Uint8Array): number {
  const size = C.zframe_size(frame)
  if (size > sizeOf(target))
    throw outOfRange('target', `at least as large as the frame, ${size} bytes`, sizeOf(target))
  const data = C.zframe_data(frame)
  if (size > 0 && data !== null) copyBytesInto(target, data, size)
  return size
}

/** Creates a frame with a copy of `data`. The caller owns the result. */
export function newFrame(data: Uint8Array): Pointer<'zframe_t'> {
  const size = sizeOf(data)
  requireMemory(size)
  return C.zframe_new(size === 0 ? null : data, size)
}

/**
 * Checks that `size` bytes can be allocated. libczmq does not check its allocations, and would crash.
 *
 * @throws {@link CzmqError} `ENOMEM`.
 */
export function requireMemory(size: number): void {
  if (size < MIN_PROBE_BYTES) return
  const probe = Buffer.alloc(MSG_T_SIZE)
  if (C.zmq_msg_init_size(probe, size) === -1) throw failure('zmq_msg_init_size')
  C.zmq_msg_close(probe)
}
