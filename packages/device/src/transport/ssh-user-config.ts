import { readFile, stat } from 'node:fs/promises'
import { homedir } from 'node:os'
import { resolve } from 'node:path'
import { describeKeyAsPath, isKeyContent } from '../../../shared/src/private-keys.ts'
import { type Circumstances, DeviceError } from '../target/errors.ts'

/**
 * Matches a path that is safe to pass to `Include`, which would expand globs and, in some versions, `%`
 * tokens.
 */
const LITERAL_PATH = /^\/[\w ./@+-]+$/
const INCLUDE_SYSTEM_CONFIG = 'Include /etc/ssh/ssh_config'

/**
 * Returns the lines that include the user's configuration, or `file` instead, followed by the system's. As
 * with `ssh -F`, `none` and `/dev/null` include nothing.
 *
 * @throws DeviceError if `file` cannot be read
 */
export async function includeUserConfig(file: string | undefined, about: Circumstances): Promise<string[]> {
  if (file === undefined) return ['Include ~/.ssh/config', INCLUDE_SYSTEM_CONFIG]
  if (file === 'none' || file === '/dev/null') return []
  if (isKeyContent(file)) throw new DeviceError(describeKeyAsPath('sshConfig'), about)
  const path = resolvePath(file)
  try {
    const [text, status] = await Promise.all([readFile(path, 'utf8'), stat(path)])
    // Prefer Include, so that ssh's errors name the file and line. Include rejects a file that others can
    // write, although -F accepts it, so the text of such a file is inserted instead
    const isPrivate = (status.mode & 0o022) === 0 && [0, process.getuid?.()].includes(status.uid)
    return [
      status.isFile() && isPrivate && LITERAL_PATH.test(path) ? `Include "${path}"` : text,
      'Host *',
      INCLUDE_SYSTEM_CONFIG,
    ]
  } catch (cause) {
    const code = cause instanceof Error && 'code' in cause ? cause.code : cause
    throw new DeviceError(`sshConfig names ${path}, which cannot be read: ${code}`, { ...about, cause })
  }
}

/**
 * Returns a command for `Match exec` that prints the user's settings for the host being matched. Returns null
 * if there are no settings, or if versions of ssh or shells would disagree on the quoting of the path.
 */
export function buildSettingsCommand(file: string | undefined): string | null {
  if (file === undefined) return "ssh -GT -- '%n'"
  if (file === 'none' || file === '/dev/null') return null
  const path = resolvePath(file)
  return /["'\\%#!\r\n]/.test(path) ? null : `ssh -GTF '${path}' -- '%n'`
}

/** Returns the absolute path of a file that an option names. */
export function resolvePath(file: string): string {
  return resolve(file.replace(/^~(?=[/\\])/, homedir()))
}
