import { warnOnce } from '../common/warnings.ts'
import { isPatched } from '../raw/io/libzmq-build.ts'

/** The longest group name that libzmq stores inside a message. Longer names are allocated on the heap. */
const MAX_INLINE_GROUP_BYTES = 14

const LONG_GROUP_WARNING =
  `With a group name of more than ${MAX_INLINE_GROUP_BYTES} bytes, this libzmq corrupts memory if a Radio or Dish has several peers. ` +
  'Use a shorter name, or the native package of czmq.'

/** Warns once if the loaded libzmq would free this group name too early. */
export function warnOfLongGroup(group: Uint8Array | string): void {
  if (!isPatched() && Buffer.byteLength(group) > MAX_INLINE_GROUP_BYTES)
    warnOnce('CZMQ_LONG_GROUP', LONG_GROUP_WARNING)
}
