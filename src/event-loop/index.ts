import { CzmqError, invalidVariable } from '../common/errors.ts'
import { platform } from '../common/platform.ts'
import { hasLibuv } from '../raw/library/native-module.ts'
import { addonBackend } from './addon.ts'
import { pollBackend } from './poll.ts'
import type { IoBackend } from './watcher.ts'
// Load thread-pool.ts even if this thread never uses poll(2), because that module creates shared memory that
// workers inherit
import './thread-pool.ts'

export type { Frames, IoBackend, Send, SendParts, Watcher } from './watcher.ts'
export { FRAME_LARGE, FRAME_MORE, MAX_METADATA_FRAMES, MAX_PARTS, MAX_SMALL_FRAME_SIZE } from './watcher.ts'

const NO_ADDON_MESSAGE =
  "CZMQ_EVENT_LOOP is 'addon', but the addon could not be loaded. Run npm run build:native, or unset the variable to use poll(2)."
const NOT_NODE_MESSAGE = 'The addon works only in Node.js; in this runtime, sockets use poll(2)'

const WINDOWS_NEEDS_ADDON_MESSAGE =
  'On Windows, asynchronous sockets need Node.js and the addon. The addon is in the package @czmq/native-win32-x64, which npm installs with czmq.'
const NO_POLL_MESSAGE = "CZMQ_EVENT_LOOP is 'poll', but Windows has no poll(2). Unset it."

let backend: IoBackend | undefined

/**
 * Returns this thread's backend: the addon if it is available, otherwise `poll(2)`. The environment variable
 * `CZMQ_EVENT_LOOP` (`addon` or `poll`) overrides the choice.
 *
 * @throws TypeError `ERR_INVALID_ARG_VALUE` if the variable has another value.
 *
 * @throws {@link CzmqError} `ERR_CZMQ_ADDON` if the addon is required but cannot be loaded.
 */
export function ioBackend(): IoBackend {
  backend ??= selectBackend(process.env.CZMQ_EVENT_LOOP)
  return backend
}

function selectBackend(requested: string | undefined): IoBackend {
  if (requested && requested !== 'addon' && requested !== 'poll')
    throw invalidVariable('CZMQ_EVENT_LOOP', "'addon' or 'poll'", requested)
  if (platform.isWindows) return selectWindowsBackend(requested)
  if (requested === 'poll') return pollBackend()
  const addon = addonBackend()
  if (!addon && requested === 'addon')
    throw new CzmqError('ERR_CZMQ_ADDON', hasLibuv() ? NO_ADDON_MESSAGE : NOT_NODE_MESSAGE)
  return addon ?? pollBackend()
}

function selectWindowsBackend(requested: string | undefined): IoBackend {
  if (requested === 'poll') throw new CzmqError('ERR_CZMQ_ADDON', NO_POLL_MESSAGE)
  const addon = addonBackend()
  if (addon) return addon
  throw new CzmqError('ERR_CZMQ_ADDON', WINDOWS_NEEDS_ADDON_MESSAGE)
}
