import { ConfigurationError, type DaemonOptions } from '@czmq/remote'
import { isWindows } from '../target/platform.ts'

/**
 * Matches endpoints that need no authentication: inproc, and IPC socket files. Abstract IPC names
 * (@…) are excluded, because they have no file permissions. IPC on Windows is excluded, because file modes do
 * not protect the socket there.
 */
const PRIVATE_ENDPOINT = isWindows ? /^inproc:/ : /^(?:ipc:\/\/(?!@)|inproc:)/

/**
 * Checks that only known programs can use the devices, because an agent logs in on behalf of its callers.
 * Even 127.0.0.1 is open to other users of the machine.
 *
 * @throws ConfigurationError naming the missing option
 */
export function checkAccess({
  address,
  certificate,
  clients,
  rules,
  authentication,
  insecure,
}: DaemonOptions): void {
  const open = [address].flat().find((each) => !PRIVATE_ENDPOINT.test(each))
  if (open === undefined || insecure === true) return
  const advice = 'With insecure: true, anyone who can connect may use the devices'
  if (certificate === undefined)
    throw new ConfigurationError(
      `Anybody could connect to ${open} and use the devices. Set certificate, and set clients to the certificates of the allowed clients. ${advice}`,
    )
  const isLimited =
    (clients !== undefined && clients !== '*') || rules !== undefined || authentication !== undefined
  if (!isLimited)
    throw new ConfigurationError(
      `Anybody who knows the public key could use the devices at ${open}. Set clients to the certificates of the allowed clients, or set rules. ${advice}`,
    )
}
