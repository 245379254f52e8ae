import { UnsupportedProtocol } from '../target/errors.ts'
import type { Connection } from './connection.ts'
import { createExecMethod, execInternal } from './exec.ts'

/** Lists the paths from stdin. `ls` prints `+` after the mode for an ACL, and `?` for each unprintable byte. */
const LIST_PATHS = 'LC_ALL=C QUOTING_STYLE=literal xargs -0 ls -dLnq -- 2>/dev/null'

/** Finds the paths that have an ACL. Paths are absolute. It runs a command, because SFTP does not show ACLs. */
export async function findAclPaths(
  connection: Connection,
  paths: readonly string[],
  limits: { signal: AbortSignal; timeout: number },
): Promise<Set<string>> {
  const run = createExecMethod(connection.name, (call) => execInternal(connection, call))
  const stdin = Buffer.from(paths.map((path) => `${path}\0`).join(''))
  const options = { stdin, shell: '/bin/sh', onError: 'continue', maxOutput: 256 << 20, ...limits } as const
  const { stdout } = await run(LIST_PATHS, options).catch((error: unknown) =>
    error instanceof UnsupportedProtocol ? { stdout: '' } : Promise.reject(error),
  )
  const marked = new Set(Array.from(stdout.matchAll(/^\S{10}\+.*? (\/.*)/gm), ([, path]) => path))
  return new Set(paths.filter((path) => marked.has(maskUnprintable(path))))
}

function maskUnprintable(path: string): string {
  return path.replace(/[^ -~]+/g, (text) => '?'.repeat(Buffer.byteLength(text)))
}
