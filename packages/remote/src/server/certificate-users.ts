import { type Certificate, CertificateStore, type CurveClients } from 'czmq'
import { type CallContext, current, type User } from '../interface/call-context.ts'
import type { Hook } from '../interface/invocation.ts'
import type { ServerHandshake } from '../protocol/handshake.ts'
import type { ServerSecurity } from '../transport/curve.ts'
import { CertificateDirectory, type DirectoryOptions } from './certificate-directory.ts'

/** Users by their public keys; null if the certificate names none. */
type Users = Map<string, User | null>

/**
 * Copies the option `clients` into an array if it is an iterable. The daemon reads the option twice, for the
 * keys and for the user names, but an iterator can be read only once.
 */
export function toClientList(clients: CurveClients | undefined): CurveClients | undefined {
  return typeof clients === 'object' && clients !== null && Symbol.iterator in clients
    ? [...clients]
    : clients
}

/** Whether the daemon may have certificates of its clients. */
export function hasClientCertificates({ certificate, clients = '*' }: ServerSecurity): boolean {
  return certificate !== undefined && clients !== '*'
}

/**
 * Identifies callers by the daemon's own copies of its clients' certificates. The client's own certificate,
 * and the metadata that it sends when it connects, are ignored.
 */
export class CertificateUsers {
  readonly #source: Users | CertificateDirectory
  readonly #usersByCertificate = new WeakMap<Certificate, User | null>()

  private constructor(source: Users | CertificateDirectory) {
    this.#source = source
  }

  /** Returns null if the daemon has no certificates of its clients. */
  static of(security: ServerSecurity, options: DirectoryOptions): CertificateUsers | null {
    const { clients = '*' } = security
    if (!hasClientCertificates(security) || clients === '*') return null
    const isDirectory = typeof clients === 'string' || clients instanceof CertificateStore
    return new CertificateUsers(
      isDirectory ? new CertificateDirectory(clients, options) : indexUsers(clients),
    )
  }

  /** The hook that identifies the caller of every call, and refuses revoked clients. */
  readonly hook: Hook = ({ context }, next) => {
    const identification = this.#identify(context)
    return identification ? identification.then(next) : next()
  }

  /** Reads the certificate of a client that has connected. By its first call, the file may be unreadable. */
  preload(key: string | null): void {
    if (key !== null && this.#source instanceof CertificateDirectory)
      this.#source.find(key).catch(() => undefined)
  }

  close(): void {
    if (this.#source instanceof CertificateDirectory) this.#source.close()
  }

  /** Wraps a handshake, so that it runs after the client's user has been identified. */
  wrapHandshake(handshake: ServerHandshake): ServerHandshake {
    return async (data) => {
      await this.#identify(current())
      return handshake(data)
    }
  }

  #identify(context: CallContext): Promise<void> | undefined {
    const { key } = context.caller
    if (key === null) context.identify(null)
    else if (this.#source instanceof Map) context.identify(this.#source.get(key) ?? null)
    else return this.#source.find(key).then((found) => context.identify(found && this.#userOf(found)))
    return undefined
  }

  #userOf(certificate: Certificate): User | null {
    const users = this.#usersByCertificate
    if (!users.has(certificate)) users.set(certificate, readUser(certificate.metadata))
    return users.get(certificate) ?? null
  }
}

function indexUsers(clients: Exclude<CurveClients, string | CertificateStore>): Users {
  return new Map(
    [...clients].map((each) =>
      typeof each === 'string' ? [each, null] : [each.publicKey, readUser(each.metadata)],
    ),
  )
}

/** Reads the user from a certificate's metadata. The field `name` follows CZMQ's own examples. */
function readUser(metadata: Iterable<readonly [string, string]> = []): User | null {
  const fields = new Map(metadata)
  const name = fields.get('name')
  const roles = fields.get('roles')
  if (name === undefined && roles === undefined) return null
  return { name: name ?? '', roles: (roles ?? '').split(/[\s,]+/).filter((each) => each !== '') }
}
