import { lstatSync, type Stats } from 'node:fs'
import { constants } from 'node:os'
import { CzmqError } from '../common/errors.ts'
import { platform } from '../common/platform.ts'
import { readInteger } from '../raw/io/socket-option-access.ts'
import { socketOptions } from '../raw/io/socket-options.ts'
import { isPathInUse } from '../raw/system/ports.ts'
import type { Pointer } from '../raw/types.ts'
import { wasJustReleased } from './released-endpoints.ts'

/**
 * Checks the path of an `ipc://` address before it is bound, because libzmq deletes any file at that path.
 */

/** The addresses that have caused a warning. */
const warnedAddresses = new Set<string>()

/**
 * Returns a warning if another socket is listening on the IPC path, because binding would replace its
 * socket file. Returns null if there is no conflict, or the address has already caused a warning.
 *
 * @throws {@link CzmqError} `EADDRINUSE` if the path is a non-empty regular file.
 */
export function checkIpcPath(socket: Pointer | null, address: string): Error | null {
  const path = /^ipc:\/\/([^*@].*)$/s.exec(address)?.[1]
  if (path === undefined || platform.isWindows) return null
  // With ZMQ_USE_FD, libzmq listens on an existing descriptor and deletes no file, so no check is needed
  if (socket && (readInteger(socket, socketOptions.use_fd.number) ?? -1) !== -1) return null
  const file = findFile(path)
  if (file?.isFile() && file.size > 0) throw nonEmptyFileError(address)
  if (!file?.isSocket() || warnedAddresses.has(address) || wasJustReleased(address) || !isPathInUse(path))
    return null
  warnedAddresses.add(address)
  const message =
    `Another socket was listening at ${address}, and new peers no longer reach it. ` +
    'Check whether this program is running twice.'
  return Object.assign(new Error(message), { name: 'CzmqWarning', code: 'CZMQ_IPC_PATH_TAKEN' })
}

/** Returns a file's status, or undefined on any error. Reporting such errors is left to the bind. */
function findFile(path: string): Stats | undefined {
  try {
    return lstatSync(path, { throwIfNoEntry: false })
  } catch {
    return undefined
  }
}

function nonEmptyFileError(address: string): CzmqError {
  return new CzmqError(
    'EADDRINUSE',
    `EADDRINUSE: ${address} is a file with content, which binding would delete. Remove it, or use another path`,
    { errno: constants.errno.EADDRINUSE, syscall: 'zmq_bind', address },
  )
}

/**
 * Like {@link checkIpcPath}, but emits the warning instead of returning it. Used for the sockets of
 * proxies and gossip nodes, which belong to other threads.
 */
export function checkAgentIpcPath(address: string): void {
  const warning = checkIpcPath(null, address)
  if (warning) process.emitWarning(warning)
}
