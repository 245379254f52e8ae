import { ConfigurationError } from '@czmq/remote'
import type { CurveClients, Identity } from 'czmq'
import { isWindows } from './platform.ts'

/** Who may use engines, and so do whatever the user of their host may do. */
export interface Access {
  /** The host's certificate, or the path of its files. */
  certificate?: Identity | undefined
  /** Certificates of programs that may use engines, or the folder with them. */
  clients?: CurveClients | undefined
  /** Lets everybody use engines who can connect. */
  insecure?: boolean | undefined
}

/**
 * IPC sockets are files that only their user can open. Abstract ones (`ipc://@name`) are open to all users of the machine, so they need a
 * certificate, as TCP does. So do all IPC sockets on Windows, where `umask` does not protect them.
 */
const PRIVATE = isWindows ? /^inproc:/ : /^(?:ipc:\/\/(?!@)|inproc:)/

/**
 * Checks that only known programs can run code here. Other users of the machine could connect to 127.0.0.1, too.
 *
 * @throws ConfigurationError that says what is missing
 */
export function checkAccess(addresses: readonly string[], { certificate, clients, insecure }: Access): void {
  const open = addresses.find((address) => !PRIVATE.test(address))
  if (open === undefined || insecure === true) return
  const advice =
    'Create keys with "czmq-remote keygen", or use --insecure to let anyone who can connect run code as your user'
  if (certificate === undefined)
    throw new ConfigurationError(
      `At ${open} anybody could connect and run code. A certificate (--certificate FILE) and the certificates of programs that may use engines (--clients FOLDER) are required. ${advice}`,
    )
  if (clients === undefined || clients === '*')
    throw new ConfigurationError(
      `At ${open} anybody who knows the public key could run code. The certificates of programs that may use engines are required (--clients FOLDER). ${advice}`,
    )
}

/** Does something that makes sockets to which no other user of this machine can connect. */
export async function privately<T>(make: () => Promise<T>): Promise<T> {
  const before = process.umask(0o077)
  try {
    return await make()
  } finally {
    process.umask(before)
  }
}
