// If the user's ssh configuration has a ControlPath with a running master, ssh reuses the master's
// connection, and sees no host key. The master may be the only way to log in, so it is still used, after the
// fingerprint has been checked on another connection.

import { Cancelled } from '../../target/errors.ts'
import type { SshOptions } from '../ssh-config.ts'
import { findMaster, fingerprintOf, probeHostKey, type SshQuery } from '../ssh-fingerprint.ts'
import type { SshHost } from '../ssh-resolve.ts'
import type { SshProcess } from './ssh-process.ts'

/**
 * For each target, the master for which its key was last checked. A check is not repeated, because servers
 * block clients that often connect without logging in. Nor is one that has timed out, which would delay each login.
 */
const lastChecks = new Map<string, { master: string; check: MasterCheck }>()

/** `absent` means that ssh must log in by itself, even if a master has opened in the meantime. */
export type MasterCheck = 'absent' | 'checked' | 'unchecked'

/**
 * Checks the target's fingerprint if the user has a master connection to it.
 *
 * @param create creates an ssh process for the target with further arguments
 * @throws HostKeyRefused if the host has another key
 */
export async function checkMaster(
  { hostKey, address, sshConfig, connectTimeout, about }: SshOptions & SshHost,
  create: (args: readonly string[]) => SshProcess,
  signal: AbortSignal,
): Promise<MasterCheck> {
  const fingerprint = fingerprintOf(hostKey)
  if (fingerprint === null) return 'unchecked'
  const query: SshQuery = (args) => readLog(create(args), signal)
  const master = await findMaster(query)
  if (master === null) return 'absent'
  const key = JSON.stringify([address.user, address.host, address.port, sshConfig, fingerprint])
  const last = lastChecks.get(key)
  if (last?.master === master) return last.check
  const deadline = performance.now() + connectTimeout
  const check = (await probeHostKey(query, fingerprint, about)) ? 'checked' : 'unchecked'
  if (check === 'checked' || performance.now() >= deadline) lastChecks.set(key, { master, check })
  return check
}

/** Runs an ssh process that exits without a session, and resolves to its log. */
async function readLog(ssh: SshProcess, signal: AbortSignal): Promise<string> {
  let log = ''
  const end = () => {
    log = ssh.log
  }
  await ssh.open({ data: () => {}, end }, signal).catch((error: unknown) => {
    if (error instanceof Cancelled) throw error
  })
  await ssh.ended
  return log
}
