import { constants } from 'node:fs'
import { readFile, realpath, stat } from 'node:fs/promises'
import { userInfo } from 'node:os'
import { dirname } from 'node:path'

const WRITE = { group: constants.S_IWGRP, others: constants.S_IWOTH }
const SEARCH = { group: constants.S_IXGRP, others: constants.S_IXOTH }

/**
 * Returns whether other users can connect to a socket file. They need write permission on the file, and
 * execute permission on every folder in its path. Access control lists are ignored.
 */
export async function canOthersConnect(socketFile: string): Promise<boolean> {
  let path = await realpath(socketFile)
  if (!(await permitsOthers(path, WRITE))) return false
  while (path !== dirname(path)) {
    path = dirname(path)
    if (!(await permitsOthers(path, SEARCH))) return false
  }
  return true
}

async function permitsOthers(path: string, bits: typeof WRITE): Promise<boolean> {
  const { mode, gid } = await stat(path)
  return (mode & bits.others) !== 0 || ((mode & bits.group) !== 0 && !(await isPrivateGroup(gid)))
}

/**
 * Returns whether a group is named after the current user and has no other member. Returns false if the
 * lookup fails. Many Linux systems give each user such a group and a umask of 002, so a group-writable
 * file may still be private.
 */
async function isPrivateGroup(gid: number): Promise<boolean> {
  try {
    const { username } = userInfo()
    const groups = (await readFile('/etc/group', 'utf8')).split('\n').map((line) => line.split(':'))
    const [name, , , members] = groups.find(([, , id]) => id === String(gid)) ?? []
    return name === username && (members === '' || members === username)
  } catch {
    return false
  }
}
