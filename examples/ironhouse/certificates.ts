import { mkdir, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { Certificate } from 'czmq'

/** The paths of the certificates. In production, each secret file stays on its owner's machine. */
export interface CertificatePaths {
  folder: string
  /** The server's certificate, with its secret file beside it. */
  server: string
  /** The server's public certificate, for clients. */
  serverPublic: string
  /** The folder with the public certificates of the allowed clients. */
  clients: string
}

export function getPaths(folder: string): CertificatePaths {
  return {
    folder,
    server: join(folder, 'server'),
    serverPublic: join(folder, 'server-for-clients'),
    clients: join(folder, 'clients'),
  }
}

/** Returns the path of a client's certificate, which has its secret file beside it. */
export function getClientPath({ folder }: CertificatePaths, name: string): string {
  return join(folder, name)
}

export async function issueServer({ server, serverPublic, clients }: CertificatePaths): Promise<void> {
  await mkdir(clients)
  const certificate = Certificate.generate({ metadata: { name: 'The Ironhouse' } })
  await certificate.save(server)
  await certificate.toPublic().save(serverPublic)
}

/** Creates a client's certificate, and gives the public part to the service. */
export async function issueClient(paths: CertificatePaths, name: string): Promise<void> {
  const certificate = Certificate.generate({ metadata: { name } })
  await certificate.save(getClientPath(paths, name))
  await certificate.toPublic().save(join(paths.clients, name))
}

/** Revokes a client's certificate. New connections are rejected, and existing ones end within 10 s. */
export async function revoke({ clients }: CertificatePaths, name: string): Promise<void> {
  await rm(join(clients, name))
}
