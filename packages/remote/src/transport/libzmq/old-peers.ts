import { library } from 'czmq'

/** Returns the socket options that accept libzmq 2, which PyCOM may use. A system's libzmq always accepts it. */
export function acceptZmtp1(): { allowZmtp1?: true } {
  return library.patched ? { allowZmtp1: true } : {}
}
