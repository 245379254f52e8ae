import { ConfigurationError, type DaemonOptions } from '@czmq/remote'
import { isWindows } from '../target/platform.ts'

/** Sockets that are files, which belong to their user. Names that begin with @ do not, and on Windows no mode protects the file. */
const PRIVATE = isWindows ? /^inproc:/ : /^(?:ipc:\/\/(?!@)|inproc:)/

/**
 * Checks that only known programs can use the devices: an agent logs in for its callers. Other users of the machine could connect to
 * 127.0.0.1, too.
 *
 * @throws ConfigurationError that says what is missing
 */
export function checkAccess({
  address,
  certificate,
  clients,
  rules,
  authentication,
  insecure,
}: DaemonOptions): void {
  const open = [address].flat().find((each) => !PRIVATE.test(each))
  if (open === undefined || insecure === true) return
  const advice = 'With insecure: true, anyone who can connect may use the devices'
  if (certificate === undefined)
    throw new ConfigurationError(
      `At ${open} anybody could connect and use the devices. A certificate and the certificates of clients are required. ${advice}`,
    )
  const isLimited =
    (clients !== undefined && clients !== '*') || rules !== undefined || authentication !== undefined
  if (!isLimited)
    throw new ConfigurationError(
      `At ${open} anybody who knows the public key could use the devices. Set clients to the certificates of clients, or set rules. ${advice}`,
    )
}
