/**
 * Locks the paths of `ipc://` addresses while a daemon checks and binds them. The operating system frees
 * these locks even if the process is killed. If a lock cannot be taken, the daemon continues without it.
 */

import { createHash } from 'node:crypto'
import { closeSync, constants, openSync } from 'node:fs'
import { realpath } from 'node:fs/promises'
import { createServer } from 'node:net'
import { basename, dirname, join } from 'node:path'
import { setTimeout } from 'node:timers/promises'

type Unlock = () => void
type Attempt = Unlock | 'busy'

const RETRY_DELAY_MS = 20
const MAX_ATTEMPTS = 250
/** The flag with which `open` takes an exclusive `flock` on macOS and BSD. Node has no constant for it. */
const O_EXLOCK = 0x20

/**
 * The folders that this thread has locked. Even if a file system does not support `flock`, this set prevents
 * two daemons in this thread from locking the same folder at the same time.
 */
const lockedFolders = new Set<string>()

/** Locks the paths in sorted order, to avoid deadlocks. Resolves to a function that frees the locks. */
export async function lockPaths(paths: readonly string[]): Promise<Unlock> {
  const isLinux = process.platform === 'linux'
  const names = new Set<string>()
  for (const path of paths) {
    const folder = await realpath(dirname(path)).catch(() => null)
    if (folder !== null) names.add(isLinux ? join(folder, basename(path)) : folder)
  }
  const unlocks: Unlock[] = []
  for (const name of [...names].sort())
    unlocks.push(await retry(isLinux ? lockAbstractName : lockFolder, name))
  return () => {
    for (const unlock of unlocks) unlock()
  }
}

async function retry(lock: (name: string) => Attempt | Promise<Attempt>, name: string): Promise<Unlock> {
  for (let left = MAX_ATTEMPTS; left > 0; left--) {
    const attempt = await lock(name)
    if (attempt !== 'busy') return attempt
    await setTimeout(RETRY_DELAY_MS)
  }
  return () => undefined
}

/** Locks a path by listening on a name derived from it, in Linux's abstract socket namespace. */
function lockAbstractName(path: string): Promise<Attempt> {
  const digest = createHash('sha256').update(path).digest('hex')
  const server = createServer((peer) => peer.destroy())
  return new Promise((resolve) => {
    server
      .once('error', ({ code }: NodeJS.ErrnoException) =>
        resolve(code === 'EADDRINUSE' ? 'busy' : () => undefined),
      )
      .listen({ path: `\0czmq-remote:${digest}`, exclusive: true }, () => resolve(() => server.close()))
  })
}

/** Locks the folder itself, so that no lock file is left behind. */
function lockFolder(folder: string): Attempt {
  if (lockedFolders.has(folder)) return 'busy'
  let descriptor: number | undefined
  try {
    descriptor = openSync(folder, constants.O_RDONLY | constants.O_NONBLOCK | O_EXLOCK)
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EAGAIN') return 'busy'
  }
  lockedFolders.add(folder)
  return () => {
    lockedFolders.delete(folder)
    if (descriptor !== undefined) closeSync(descriptor)
  }
}
