import { Certificate } from '../../../src/index.ts'

/** A model of which clients a server accepts, according to `docs/guide/security.md`. */

export const PEOPLE = {
  ada: Certificate.generate(),
  bob: Certificate.generate(),
  cyd: Certificate.generate(),
  eve: Certificate.generate(),
} as const
export type Person = keyof typeof PEOPLE
export type Mechanism = 'NULL' | 'PLAIN' | 'CURVE'

/** A certificate file: its owner and the metadata `name`. */
export type Entry = { readonly person: Person; readonly name: string } | 'damaged'
export type Clients =
  { readonly any: true } | { readonly folder: string } | { readonly list: readonly Entry[] }

export interface Client {
  readonly mechanism: Mechanism
  readonly person: Person
  readonly password: string
}

export interface Server {
  readonly mechanism: Mechanism
  readonly domain: string
  readonly enforces: boolean
  /** Whether an authenticator has ended since the server was bound. Only the native package notices that. */
  hasLostAuthenticator: boolean
  /**
   * The options that were passed to `curveServer`, if any. `allow` becomes null when the authenticator is
   * closed.
   */
  readonly own: { allow: Clients | null; readonly rejects: Person | null } | null
}

export interface AuthenticatorState {
  /** The rules for addresses, oldest first. */
  readonly rules: { readonly action: 'allow' | 'deny'; readonly range: keyof typeof RANGES }[]
  /** The names of password files, by domain. */
  readonly plain: Map<string, string>
  readonly curve: Map<string, Clients>
  /** The person whom the handler rejects; null if there is no handler. */
  rejects: Person | null
}

export interface State {
  authenticator: AuthenticatorState | null
  /** The files in each existing certificate directory. */
  readonly folders: Map<string, Map<string, Entry>>
  /** The lines of each password file that exists. */
  readonly passwords: Map<string, [Person, string][]>
}

/**
 * The result of a connection attempt. For an accepted client, it includes the metadata that the server
 * receives.
 */
export type Result =
  { readonly status: 200; readonly user: string; readonly name: string } | { readonly status: number }

/**
 * The status for a connection that is closed without a reason. A client cannot distinguish that from ZAP
 * status 300.
 */
export const CLOSED = 300
/** The ranges of addresses that scripts allow and deny, and whether they include the clients' address. */
export const RANGES = { '127.0.0.1': true, '192.0.2.1': false, '127.0.0.0/30': true, '127.0.0.2/31': false }

export function expectedResult(state: State, server: Server, client: Client): Result {
  const { authenticator } = state
  const anonymous = { status: 200, user: '', name: '' } as const
  if (client.mechanism !== server.mechanism) return { status: CLOSED }
  if (server.mechanism === 'NULL' && server.domain === '') return anonymous
  if (!authenticator) return needsAuthenticator(server) ? { status: CLOSED } : anonymous
  if (!allowsAddress(authenticator)) return { status: 400 }
  if (server.mechanism === 'NULL') return anonymous
  const decide = server.mechanism === 'PLAIN' ? decidePlain : decideCurve
  const result = decide({ ...state, authenticator }, server, client)
  return result.status === 200 && authenticator.rejects === client.person ? { status: 400 } : result
}

/** Whether the server admits no client while its context has no authenticator. */
export function needsAuthenticator({ mechanism, domain, enforces, hasLostAuthenticator }: Server): boolean {
  if (mechanism === 'NULL' && domain === '') return false
  return mechanism === 'PLAIN' || enforces || hasLostAuthenticator
}

type AuthenticatedState = State & { authenticator: AuthenticatorState }

function allowsAddress({ rules }: AuthenticatorState): boolean {
  const matching = rules.filter(({ range }) => RANGES[range])
  const deciding = matching.findLast(({ range }) => !range.includes('/')) ?? matching.at(-1)
  return deciding ? deciding.action === 'allow' : rules.every(({ action }) => action === 'deny')
}

/** Whether libczmq would accept the clients although they are denied: it ignores a denial after `allow`. */
export function deniesAllowed(authenticator: AuthenticatorState): boolean {
  const wasAllowed = authenticator.rules.some(({ action, range }) => action === 'allow' && RANGES[range])
  return wasAllowed && !allowsAddress(authenticator)
}

function decidePlain(
  { authenticator, passwords }: AuthenticatedState,
  { domain }: Server,
  client: Client,
): Result {
  const accepted = { status: 200, user: client.person, name: '' } as const
  const file = authenticator.plain.get(domain) ?? authenticator.plain.get('*')
  if (file === undefined) return authenticator.rejects ? accepted : { status: 400 }
  const lines = passwords.get(file)
  if (!lines) return { status: 300 }
  return new Map(lines).get(client.person) === client.password ? accepted : { status: 400 }
}

function decideCurve(state: AuthenticatedState, server: Server, { person }: Client): Result {
  const user = PEOPLE[person].publicKey
  const settings = curveSettings(state, server)
  if (!settings) return state.authenticator.rejects ? { status: 200, user, name: '' } : { status: 400 }
  const { allow, rejects } = settings
  const entries = allow && ('any' in allow ? [{ person, name: '' }] : entriesOf(state, allow))
  if (!entries) return { status: 300 }
  const found = entries.find((each) => each !== 'damaged' && each.person === person)
  if (found === undefined || found === 'damaged') return { status: entries.includes('damaged') ? 300 : 400 }
  return rejects === person ? { status: 400 } : { status: 200, user, name: found.name }
}

function curveSettings({ authenticator }: AuthenticatedState, { own, domain }: Server): Server['own'] {
  if (own) return own
  const allow = authenticator.curve.get(domain) ?? authenticator.curve.get('*')
  return allow ? { allow, rejects: null } : null
}

/**
 * Returns the certificates that the authenticator reads, in the order of their file names; null if their
 * directory is missing.
 */
export function entriesOf({ folders }: State, clients: Clients): readonly Entry[] | null {
  if ('any' in clients) return []
  if ('list' in clients) return clients.list
  const files = folders.get(clients.folder)
  if (!files) return null
  return [...files]
    .filter(([name]) => !name.startsWith('.') && !name.endsWith('_secret'))
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([, entry]) => entry)
}
