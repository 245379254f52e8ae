/**
 * Checks the path of an `ipc://` address before it is bound, because libzmq would remove any file at that
 * path. With these checks, both libzmq and direct sockets replace only a socket file on which nothing
 * listens.
 */

import { lstat, unlink } from 'node:fs/promises'
import { setTimeout } from 'node:timers/promises'
import { CzmqError, type ErrorCode } from 'czmq'
import { lockPaths } from './ipc-lock.ts'
import { getIpcPath, probe } from './probe.ts'

const RETRY_DELAY_MS = 20
/**
 * How many times a path that is in use is checked. It may become free soon, because libzmq closes a listener
 * shortly after its socket was closed.
 */
const MAX_PATH_CHECKS = 10

/**
 * Removes stale socket files at the addresses, and calls `bind`. A lock keeps other daemons from doing
 * so at the same time.
 *
 * @throws {@link CzmqError} (rejects with) `EADDRINUSE` if a process is listening at a path, or the
 *   file there is not a socket. The code is `EACCES` if access to a path is denied.
 */
export async function withFreePaths<Bound>(
  addresses: readonly string[],
  bind: () => Promise<Bound>,
): Promise<Bound> {
  const paths = [...new Set(addresses.flatMap((each) => getIpcPath(each) ?? []))]
  const unlock = await lockPaths(paths)
  try {
    for (const path of paths) await removeStaleSocket(path)
    return await bind()
  } finally {
    unlock()
  }
}

async function removeStaleSocket(path: string): Promise<void> {
  const address = `ipc://${path}`
  const refusal = (code: string, reason: string): CzmqError =>
    new CzmqError(code as ErrorCode, `Cannot listen at ${address}: ${reason} (${code})`, {
      syscall: 'bind',
      address,
    })
  for (let left = MAX_PATH_CHECKS; left > 0; left--) {
    const file = await lstat(path).catch(() => null)
    if (!file) return
    if (!file.isSocket()) throw refusal('EADDRINUSE', 'a file that is not a socket has this path')
    const code = await new Promise<string | undefined>((resolve) =>
      probe(address, (reason) => resolve(reason?.code)),
    )
    // Ignore a failure to remove the stale file, because binding will then report an error
    if (code === 'ECONNREFUSED' || code === 'ENOENT') return unlink(path).catch(() => undefined)
    if (code !== undefined && code !== 'EAGAIN')
      throw refusal(code, 'it is unknown whether a process listens there')
    await setTimeout(RETRY_DELAY_MS)
  }
  throw refusal('EADDRINUSE', 'a process listens there')
}
