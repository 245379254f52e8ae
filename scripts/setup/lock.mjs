// A lock that allows one setup at a time in a clone, so that `npm start` and `npm test` can run concurrently.

import { existsSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { hostname } from 'node:os'
import { join } from 'node:path'
import { SetupError } from './machine.mjs'

/** @typedef {import('./machine.mjs').Machine} Machine */
/** @typedef {{ token: string, pid: number, host: string, started: string, since: number }} Owner */

const POLL_INTERVAL_MS = 50
const LOCK_TIMEOUT_MS = 20 * 60 * 1000

/**
 * Calls `work` while holding the clone's lock.
 *
 * @template T
 * @param {Machine} machine
 * @param {() => T} work
 * @returns {T}
 */
export function withLock(machine, work) {
  const folder = join(machine.project, 'build/setup')
  const token = acquire(machine, folder)
  try {
    return work()
  } finally {
    releaseLock(join(folder, 'lock'), join(folder, `released-${token}`))
  }
}

/**
 * Takes the lock, and returns the owner's token. The lock is a folder that is renamed into place together
 * with its owner file, so a lock never exists without an owner.
 *
 * @param {Machine} machine
 * @param {string} folder
 * @returns {string}
 */
function acquire(machine, folder) {
  const owner = describeThisProcess()
  const candidate = join(folder, `candidate-${owner.token}`)
  mkdirSync(candidate, { recursive: true })
  writeFileSync(join(candidate, 'owner.json'), JSON.stringify(owner))
  try {
    waitForLock(machine, folder, candidate)
  } finally {
    rmSync(candidate, { recursive: true, force: true })
  }
  return owner.token
}

/**
 * @param {Machine} machine
 * @param {string} folder
 * @param {string} candidate
 */
function waitForLock(machine, folder, candidate) {
  const deadline = Date.now() + LOCK_TIMEOUT_MS
  for (let attempt = 0; !tryRename(candidate, join(folder, 'lock')); attempt++) {
    const owner = readOwner(join(folder, 'lock'))
    if (owner !== null && isOwnerDead(owner)) removeStaleLock(folder, owner)
    else if (Date.now() > deadline)
      throw new SetupError(
        `timed out waiting for another setup. If none is running, remove ${join(folder, 'lock')}`,
      )
    else pause(machine, owner, attempt)
  }
}

/**
 * Removes a lock whose owner has died, by renaming it to a name made from that owner's token. The renamed
 * folder is never deleted. If a slower process also found the owner dead, its rename therefore fails, and
 * cannot remove the next owner's lock.
 *
 * @param {string} folder
 * @param {Owner} owner
 */
function removeStaleLock(folder, owner) {
  tryRename(join(folder, 'lock'), join(folder, `stale-${owner.token}`))
}

/**
 * @param {Machine} machine
 * @param {Owner | null} owner
 * @param {number} attempt
 */
function pause(machine, owner, attempt) {
  if (attempt === 0 && owner !== null) machine.say(`Waiting for another setup (process ${owner.pid})`)
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, POLL_INTERVAL_MS)
}

/**
 * Renames a folder. That fails if the destination is a folder that is not empty.
 *
 * @param {string} from
 * @param {string} to
 * @returns {boolean} whether the rename succeeded
 */
function tryRename(from, to) {
  try {
    renameSync(from, to)
    return true
  } catch (error) {
    const { code } = /** @type {NodeJS.ErrnoException} */ (error)
    if (code === 'ENOTEMPTY' || code === 'EEXIST' || code === 'EPERM') return false
    if (code === 'ENOENT' && !existsSync(from)) return false
    throw error
  }
}

/**
 * Releases the lock by renaming it and then deleting it. If it were deleted in place, another process could
 * take the lock as soon as the folder is empty.
 *
 * @param {string} lock
 * @param {string} aside
 */
function releaseLock(lock, aside) {
  tryRename(lock, aside)
  rmSync(aside, { recursive: true, force: true })
}

/** @returns {Owner} */
function describeThisProcess() {
  const since = Date.now()
  const token = `${hostname()}-${process.pid}-${since}`
  return { token, pid: process.pid, host: hostname(), started: readStartTime(process.pid), since }
}

/**
 * @param {string} lock
 * @returns {Owner | null}
 */
function readOwner(lock) {
  try {
    return JSON.parse(readFileSync(join(lock, 'owner.json'), 'utf8'))
  } catch {
    return null
  }
}

/** @param {Owner} owner */
function isOwnerDead(owner) {
  // A process on another host (shared folder, container) cannot be checked, so judge by the lock's age.
  if (owner.host !== hostname()) return Date.now() - owner.since > LOCK_TIMEOUT_MS / 2
  return !isAlive(owner.pid) || readStartTime(owner.pid) !== owner.started
}

/** @param {number} pid */
function isAlive(pid) {
  try {
    process.kill(pid, 0)
    return true
  } catch (error) {
    return /** @type {NodeJS.ErrnoException} */ (error).code === 'EPERM'
  }
}

/**
 * Returns a process's start time as the boot id and the ticks since boot, or '' without /proc. This
 * distinguishes the process from a later one with the same pid.
 *
 * @param {number} pid
 */
function readStartTime(pid) {
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, 'utf8')
    const boot = readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim()
    return `${boot} ${stat.slice(stat.lastIndexOf(')')).split(' ')[20]}`
  } catch {
    return ''
  }
}
