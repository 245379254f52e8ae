import { UnsupportedProtocol } from '../target/errors.ts'
import type { AclLookup } from '../transfer/sftp-folders.ts'
import type { Connection } from './connection.ts'
import { createExecMethod, execInternal } from './exec.ts'

/** Lists the paths from stdin. `ls` prints `+` after the mode for an ACL, and `?` for each unprintable byte. */
const LIST_PATHS = 'LC_ALL=C QUOTING_STYLE=literal xargs -0 ls -dLnq -- 2>/dev/null'
const ACL_UNKNOWN_MESSAGE =
  'The check for ACLs with xargs and ls has failed, so a replaced file may lose its ACL. If this device uses ACLs, check the permissions, and install GNU coreutils or upload the files one by one'

/**
 * Resolves to a function that returns whether one of these absolute paths has an ACL, and warns if that is
 * unknown. It runs a command, because SFTP does not show ACLs.
 */
export async function probeAcls(
  connection: Connection,
  paths: readonly string[],
  limits: { signal: AbortSignal; timeout: number },
): Promise<AclLookup> {
  const run = createExecMethod(connection.name, (call) => execInternal(connection, call))
  const stdin = Buffer.from(paths.map((path) => `${path}\0`).join(''))
  const options = { stdin, shell: '/bin/sh', onError: 'continue', maxOutput: 256 << 20, ...limits } as const
  const { stdout } = await run(LIST_PATHS, options).catch((error: unknown) =>
    error instanceof UnsupportedProtocol ? { stdout: '' } : Promise.reject(error),
  )
  const findPaths = (line: RegExp) => new Set(Array.from(stdout.matchAll(line), ([, path]) => path))
  const [listed, marked] = [findPaths(/^\S{10}.*? (\/.*)/gm), findPaths(/^\S{10}\+.*? (\/.*)/gm)]
  return (path) => {
    const name = maskUnprintable(path)
    if (!listed.has(name)) connection.warnings.emitOnce('CZMQ_DEVICE_ACL_UNKNOWN', ACL_UNKNOWN_MESSAGE)
    return marked.has(name)
  }
}

function maskUnprintable(path: string): string {
  return path.replace(/[^ -~]+/g, (text) => '?'.repeat(Buffer.byteLength(text)))
}
