import { type AddonOrigin, addonFile } from './addon-file.ts'
import type { Addon } from './addon-interface.ts'
import { library } from './library.ts'
import { pin } from './loader.ts'

export type { AddonOrigin } from './addon-file.ts'

/** In the order of `functions_t` in the addon. */
const FUNCTIONS = [
  'zmq_msg_init',
  'zmq_msg_recv',
  'zmq_msg_data',
  'zmq_msg_more',
  'zmq_msg_move',
  'zmq_msg_close',
  'zmq_errno',
  'zmq_send',
  'zmq_socket',
  'zmq_close',
  'zmq_setsockopt',
  'zmq_socket_monitor',
  'zmq_ctx_term',
  'zmq_poller_destroy',
  'zmq_ctx_shutdown',
  'zsys_socket',
  'zsys_close',
  'zsock_new',
  'zsock_destroy',
  'zsock_resolve',
  'zmq_msg_init_data',
  'zmq_msg_send',
  'zmq_msg_get',
  'zmq_msg_size',
]

let found: Addon | null | undefined
let pinned = false

/**
 * The addon of this thread, configured for the library that was loaded; null where there is none for this platform
 * and it was not built.
 */
export function addon(): Addon | null {
  if (found !== undefined) return found
  found = unconfigured()
  found?.configure(addresses())
  return found
}

/** The addon, without a library: most of its functions refuse to work. */
export function unconfigured(): Addon | null {
  const file = addonFile()
  // Node closes it when the worker ends that has opened it last, while threads of it are still at work
  if (file && !pinned) pin(file.path)
  pinned = true
  return file?.addon ?? null
}

/** Where the addon of this thread comes from; null where there is none. */
export function addonOrigin(): AddonOrigin | null {
  const file = addon() && addonFile()
  return file ? { path: file.path, origin: file.origin } : null
}

/** 0 for a function of the drafts that the library does not have. */
function addresses(): BigUint64Array {
  const { address } = library()
  return BigUint64Array.from(FUNCTIONS, (name) => address(name) ?? 0n)
}
