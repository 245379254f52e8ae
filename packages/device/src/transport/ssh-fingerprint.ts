// Makes OpenSSH check a pinned fingerprint, on this machine or in a jump host's shell.

import { type Circumstances, HostKeyRefused } from '../target/errors.ts'

/** The options that make ssh ask about the host key. It asks only about unknown keys, so they hide all. */
export const ASKING_OPTIONS: readonly string[] = [
  'StrictHostKeyChecking=ask',
  'UserKnownHostsFile=/dev/null',
  'GlobalKnownHostsFile=/dev/null',
  'VerifyHostKeyDNS=no',
  'NoHostAuthenticationForLocalhost=no',
  'FingerprintHash=sha256',
]
/** With these arguments before `ASKING_OPTIONS`, ssh logs the key and exits before it authenticates. */
const PROBE_ARGUMENTS = [
  '-oControlPath=none',
  '-oStrictHostKeyChecking=yes',
  '-oPreferredAuthentications=none',
  '-oLogLevel=DEBUG1',
]
/** The arguments that request a type of key. A host may have several, but presents only one. */
export const KEY_TYPE_ARGUMENTS: ReadonlyMap<string, string> = new Map([
  ['ECDSA', '-oHostKeyAlgorithms=ecdsa-sha2-nistp256,ecdsa-sha2-nistp384,ecdsa-sha2-nistp521'],
  ['RSA', '-oHostKeyAlgorithms=rsa-sha2-512,rsa-sha2-256,ssh-rsa'],
])

/** Runs ssh for one host with these arguments before `ASKING_OPTIONS`, and resolves to its messages. */
export type SshQuery = (args: readonly string[]) => Promise<string>

/** Returns the fingerprint in a `hostKey` as ssh prints it, or null if it has none. */
export function fingerprintOf(hostKey = 'new'): string | null {
  return hostKey.startsWith('SHA256:') ? hostKey.replace(/=$/, '') : null
}

/** Resolves to the process id of the user's master connection to the host, or to null. */
export async function findMaster(query: SshQuery): Promise<string | null> {
  return /^Master running \(pid=(\d+)\)/m.exec(await query(['-O', 'check']))?.[1] ?? null
}

/**
 * Checks a fingerprint on connections that do not authenticate. Resolves to false if the host is unreachable.
 *
 * @throws HostKeyRefused if none of the host's keys has the fingerprint
 */
export async function probeHostKey(
  query: SshQuery,
  fingerprint: string,
  about: Circumstances,
): Promise<boolean> {
  const read = async (...args: string[]) => {
    const log = await query([...PROBE_ARGUMENTS, ...args])
    const keys = log.match(/(?<=^debug1: Server host (?:key|certificate): \S+ )SHA256:[\w+/]+/gm)
    // Without this refusal, a logged key belongs to a jump host
    return /requested strict checking/.test(log) ? keys?.at(-1) : undefined
  }
  const presented = await read()
  if (presented === undefined) return false
  if (presented === fingerprint) return true
  for (const each of KEY_TYPE_ARGUMENTS.values()) if ((await read(each)) === fingerprint) return true
  const message = `The host key of ${about.hop} is ${presented}, not ${fingerprint}`
  throw new HostKeyRefused(message, { ...about, changed: false })
}
