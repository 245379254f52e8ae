// This file is only type-checked. A `void *` can be compared with any pointer, but needs a cast to be used as
// a pointer of another type.

import { C, type Pointer } from '../../../src/index.ts'

export function comparePointers(poller: Pointer<'zpoller_t'>, socket: Pointer<'zsock_t'>): boolean {
  const ready: Pointer<'void'> | null = C.zpoller_wait(poller, 0)
  const next = C.zpoller_wait(poller, 0)
  // @ts-expect-error: a void * is not a frame
  if (next) C.zframe_size(next)
  return ready !== null && next === socket
}
