import { stat } from 'node:fs/promises'
import { Certificate, curveClient, curveServer, type Identity, type Socket } from '../index.ts'
import { UsageError } from './problems.ts'

/** The CURVE options. */
export interface SecurityOptions {
  certificate?: string | undefined
  allowExposed?: boolean | undefined
  serverKey?: string | undefined
  allow?: string[] | undefined
}

/** Configures the socket as a CURVE client or server, if the options ask for it. */
export async function applySecurity(socket: Socket, options: SecurityOptions): Promise<void> {
  const { certificate: path, allowExposed, serverKey, allow } = options
  const certificate = allowExposed && path ? await Certificate.load(path, { allowExposed }) : path
  if (serverKey !== undefined && allow !== undefined)
    throw new UsageError('use either --server-key (CURVE client) or --allow (CURVE server), not both')
  if (allow !== undefined) return secureServer(socket, certificate, allow)
  if (serverKey !== undefined) return curveClient(socket, { serverKey, ...(certificate && { certificate }) })
  if (certificate !== undefined)
    throw new UsageError('--certificate needs --server-key (as a client) or --allow (as a server)')
}

async function secureServer(
  socket: Socket,
  certificate: Identity | undefined,
  allow: readonly string[],
): Promise<void> {
  if (certificate === undefined)
    throw new UsageError('--allow needs --certificate, with the certificate of the server')
  const [first = ''] = allow
  if (allow.length === 1 && (first === '*' || (await isFolder(first)))) {
    curveServer(socket, { certificate, allow: first })
    return
  }
  const clients = await Promise.all(allow.map((path) => Certificate.load(path, { secret: false })))
  curveServer(socket, { certificate, allow: clients })
}

async function isFolder(path: string): Promise<boolean> {
  try {
    return (await stat(path)).isDirectory()
  } catch {
    return false
  }
}
