import { resolve } from 'node:path'
import { CertificateStore, type CurveClients } from 'czmq'
import { AccessDenied } from '../common/errors.ts'
import { type CallContext, current, type User } from '../interface/call-context.ts'
import type { Hook } from '../interface/invocation.ts'
import type { ServerHandshake } from '../protocol/handshake.ts'
import type { ServerSecurity } from '../transport/curve.ts'

/** Users by their public keys; null if the certificate names none. */
type Users = Map<string, User | null>

/** How long the contents of a directory are cached. */
const CACHE_MS = 5000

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
  readonly #find: (key: string) => User | null | Promise<User | null>

  private constructor(find: (key: string) => User | null | Promise<User | null>) {
    this.#find = find
  }

  /** Returns null if the daemon has no certificates of its clients. */
  static of(security: ServerSecurity): CertificateUsers | null {
    const { clients = '*' } = security
    if (!hasClientCertificates(security) || clients === '*') return null
    if (typeof clients === 'string' || clients instanceof CertificateStore) {
      const directory = new CertificateDirectory(clients)
      return new CertificateUsers((key) => directory.find(key))
    }
    const users = indexUsers(clients)
    return new CertificateUsers((key) => users.get(key) ?? null)
  }

  /** The hook that identifies the caller of every call. */
  readonly hook: Hook = ({ context }, next) => {
    const identification = this.#identify(context)
    return identification ? identification.then(next) : next()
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
    const user = key === null ? null : this.#find(key)
    if (user instanceof Promise) return user.then((resolvedUser) => context.identify(resolvedUser))
    context.identify(user)
    return undefined
  }
}

/** The certificates in a directory, which may change at any time. */
class CertificateDirectory {
  readonly #store: CertificateStore
  #users: Promise<Users> = Promise.resolve(new Map())
  #expiresAt = 0

  constructor(place: string | CertificateStore) {
    this.#store = typeof place === 'string' ? new CertificateStore(resolve(place)) : place
  }

  async find(key: string): Promise<User | null> {
    try {
      const users = await this.#getCachedUsers()
      // Every accepted client has a certificate. So a key that is missing from the cache was added since the
      // last read
      if (!users.has(key)) users.set(key, (await this.#read()).get(key) ?? null)
      return users.get(key) ?? null
    } catch (cause) {
      throw new AccessDenied("The certificate of the caller's key could not be read", { cause })
    }
  }

  #getCachedUsers(): Promise<Users> {
    if (performance.now() < this.#expiresAt) return this.#users
    this.#expiresAt = performance.now() + CACHE_MS
    this.#users = this.#read()
    this.#users.catch(() => {
      this.#expiresAt = 0
    })
    return this.#users
  }

  async #read(): Promise<Users> {
    return indexUsers(await this.#store.list())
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
  const [name, roles] = [fields.get('name'), fields.get('roles')]
  if (name === undefined && roles === undefined) return null
  return { name: name ?? '', roles: (roles ?? '').split(/[\s,]+/).filter((each) => each !== '') }
}
