import { readFile, stat } from 'node:fs/promises'
import { homedir } from 'node:os'
import { resolve } from 'node:path'
import { type Circumstances, DeviceError } from '../target/errors.ts'

/** A path that means itself behind `Include`, which takes patterns and, in some versions, tokens. */
const PLAIN = /^\/[\w ./@+-]+$/
const SYSTEM = 'Include /etc/ssh/ssh_config'

/**
 * The lines that bring in the user's file, or the one given in its place, and then the system's. `none` and `/dev/null` bring in nothing,
 * as with `ssh -F`.
 *
 * @throws DeviceError if that file cannot be read
 */
export async function userConfig(file: string | undefined, about: Circumstances): Promise<string[]> {
  if (file === undefined) return ['Include ~/.ssh/config', SYSTEM]
  if (file === 'none' || file === '/dev/null') return []
  const path = resolve(file.replace(/^~(?=[/\\])/, homedir()))
  try {
    const [text, status] = await Promise.all([readFile(path, 'utf8'), stat(path)])
    // Unlike -F, Include refuses a file that others can write. Where it works, ssh's messages name the file and its line
    const isPrivate = (status.mode & 0o022) === 0 && [0, process.getuid?.()].includes(status.uid)
    return [status.isFile() && isPrivate && PLAIN.test(path) ? `Include "${path}"` : text, 'Host *', SYSTEM]
  } catch (cause) {
    const code = cause instanceof Error && 'code' in cause ? cause.code : cause
    throw new DeviceError(`sshConfig names ${path}, which cannot be read: ${code}`, { ...about, cause })
  }
}
