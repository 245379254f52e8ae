// The errors of logins whose host key could not be checked, for all ways of running ssh.

import { type Circumstances, DeviceError, HostKeyRefused } from '../target/errors.ts'

/** Returns the file in which OpenSSH has failed to store a key, given its messages. */
export function findUnwritableKnownHosts(messages: string): string | undefined {
  return /Failed to add the host to the list of known hosts \((.*)\)/.exec(messages)?.[1]
}

/** Returns the message for a key that must be known, and is in none of the files that were read. */
export function describeUnknownKey({ hop }: Circumstances, files: readonly string[] = []): string {
  const read = files.length === 0 ? '' : ` These files were read: ${files.join(', ')}`
  return `The host key of ${hop} is not known. Add it to known_hosts, or set hostKey to 'new' or its fingerprint.${read}`
}

/** Creates the error for a new key that cannot be stored. Each later login would accept any key. */
export function unstoredKeyError(file: string, about: Circumstances): HostKeyRefused {
  return new HostKeyRefused(
    `The host key of ${about.hop} cannot be stored in ${file}, so no login would be checked. Add the key to that file, set hostKey to its fingerprint, or set knownHosts (UserKnownHostsFile in ssh's configuration) to a writable file`,
    { ...about, changed: false },
  )
}

/** Adds to the error of a login why it has not used a master connection. A refused key is reason enough. */
export function explainSeparateLogin(error: unknown): void {
  if (error instanceof DeviceError && !(error instanceof HostKeyRefused))
    error.message = `${error.message.replace(/\.$/, '')}. ssh does not use an open master connection if it cannot check hostKey for it. To use one, remove hostKey`
}
