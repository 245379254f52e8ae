// Takes away the threads of a test's child process, with glibc. The limit of processes cannot do that, because it
// does not apply to root.

import koffi from 'koffi'

/** Enough for a `pthread_attr_t`. */
const ATTRIBUTE_BYTES = 128
/** More than the address space. */
const STACK_BYTES = 2n ** 60n

/** Makes `pthread_create` fail with `EAGAIN` from now on, by a default stack that cannot be allocated. */
export function denyThreads(): void {
  const libc = koffi.load(null)
  const attributes = Buffer.alloc(ATTRIBUTE_BYTES)
  libc.func('int pthread_attr_init(void *)')(attributes)
  libc.func('int pthread_attr_setstacksize(void *, size_t)')(attributes, STACK_BYTES)
  if (libc.func('int pthread_setattr_default_np(void *)')(attributes) !== 0)
    throw new Error('pthread_setattr_default_np failed')
}
