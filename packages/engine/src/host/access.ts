import { ConfigurationError } from '@czmq/remote'
import type { CurveClients, Identity } from 'czmq'
import { isWindows } from './platform.ts'

/**
 * The access control options. A program with access to the engines has all the permissions of the host's
 * user.
 */
export interface AccessOptions {
  /** The host's certificate, or the path of its files. */
  certificate?: Identity | undefined
  /** The certificates of the allowed programs, or a folder that contains them. */
  clients?: CurveClients | undefined
  /** Allows any program that can connect to use engines. */
  insecure?: boolean | undefined
}

/**
 * Matches the addresses that need no certificate: inproc, and IPC, whose socket file only the owner can open.
 * Two kinds of IPC do need one: abstract sockets (`ipc://@name`), which all local users can reach, and IPC on
 * Windows, where `umask` has no effect.
 */
const PRIVATE_ADDRESS = isWindows ? /^inproc:/ : /^(?:ipc:\/\/(?!@)|inproc:)/

/**
 * Checks that only known programs can run code on this host. 127.0.0.1 is not exempt, because other local
 * users can connect to it.
 *
 * @throws ConfigurationError if `certificate` or `clients` is missing
 */
export function checkAccess(
  addresses: readonly string[],
  { certificate, clients, insecure }: AccessOptions,
): void {
  const exposed = addresses.find((address) => !PRIVATE_ADDRESS.test(address))
  if (exposed === undefined || insecure === true) return
  const advice =
    'Create keys with "czmq-remote keygen", or use --insecure to let anyone who can connect run code as your user'
  if (certificate === undefined)
    throw new ConfigurationError(
      `At ${exposed} anybody could connect and run code. A certificate (--certificate FILE) and the certificates of programs that may use engines (--clients FOLDER) are required. ${advice}`,
    )
  if (clients === undefined || clients === '*')
    throw new ConfigurationError(
      `At ${exposed} anybody who knows the public key could run code. The certificates of programs that may use engines are required (--clients FOLDER). ${advice}`,
    )
}

/** Runs a function with a umask that keeps other users from connecting to the sockets that it creates. */
export async function withPrivateUmask<T>(make: () => Promise<T>): Promise<T> {
  const before = process.umask(0o077)
  try {
    return await make()
  } finally {
    process.umask(before)
  }
}
