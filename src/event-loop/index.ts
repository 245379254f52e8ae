import { CzmqError, invalidVariable } from '../common/errors.ts'
import { platform } from '../common/platform.ts'
import { hasLibuv } from '../raw/library/native-module.ts'
import { addonBackend } from './addon.ts'
import { pollBackend } from './poll.ts'
import type { IoBackend } from './watcher.ts'
// Workers inherit this module's shared memory, so it is loaded even if this thread never uses poll(2)
import './thread-pool.ts'

export type { Frames, IoBackend, Send, SendParts, Watcher } from './watcher.ts'
export { FRAME_LARGE, FRAME_MORE, MOST_METADATA_FRAMES, MOST_PARTS, SMALL_SIZE } from './watcher.ts'

const NOT_BUILT =
  "CZMQ_EVENT_LOOP is 'addon', but the addon could not be loaded. Run npm run build:native, or unset the variable to use poll(2)."
const NOT_NODE = 'The addon works only in Node.js; in this runtime, sockets use poll(2)'

const ON_WINDOWS =
  'On Windows, asynchronous sockets need Node.js and the addon. The addon is in the package @czmq/native-win32-x64, which npm installs with czmq.'
const NO_POLL = "CZMQ_EVENT_LOOP is 'poll', but Windows has no poll(2). Unset it."

let chosen: IoBackend | undefined

/**
 * Returns this thread's backend: the addon if it is available, otherwise `poll(2)`. The environment variable
 * `CZMQ_EVENT_LOOP` (`addon` or `poll`) overrides the choice.
 *
 * @throws TypeError `ERR_INVALID_ARG_VALUE` if the variable has another value.
 *
 * @throws {@link CzmqError} `ERR_CZMQ_ADDON` if the addon is required but cannot be loaded.
 */
export function ioBackend(): IoBackend {
  chosen ??= choose(process.env.CZMQ_EVENT_LOOP)
  return chosen
}

function choose(way: string | undefined): IoBackend {
  if (way && way !== 'addon' && way !== 'poll')
    throw invalidVariable('CZMQ_EVENT_LOOP', "'addon' or 'poll'", way)
  if (platform.isWindows) return chooseOnWindows(way)
  if (way === 'poll') return pollBackend()
  const backend = addonBackend()
  if (!backend && way === 'addon') throw new CzmqError('ERR_CZMQ_ADDON', hasLibuv() ? NOT_BUILT : NOT_NODE)
  return backend ?? pollBackend()
}

function chooseOnWindows(way: string | undefined): IoBackend {
  if (way === 'poll') throw new CzmqError('ERR_CZMQ_ADDON', NO_POLL)
  const backend = addonBackend()
  if (backend) return backend
  throw new CzmqError('ERR_CZMQ_ADDON', ON_WINDOWS)
}
