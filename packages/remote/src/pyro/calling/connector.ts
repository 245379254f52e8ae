import { randomInt } from 'node:crypto'
import type { Socket } from 'node:net'
import type { ConnectionOptions as TlsOptions } from 'node:tls'
import { ConnectionLost, RemoteError, ServiceNotAvailable, ServiceNotFound } from '../../common/errors.ts'
import type { ClientHandshake } from '../../protocol/handshake.ts'
import { NAMING_ERROR } from '../errors.ts'
import { NAMESERVER } from '../message.ts'
import { type Location, locationText, parseUri, type Uri, uriAt } from '../uri.ts'
import { type Importer, malformed } from '../values/builder.ts'
import { Converter } from '../values/converter.ts'
import { dict, isRecord } from '../values/python.ts'
import type { Serializer } from '../values/serializers.ts'
import { Connection } from './connection.ts'
import { dial, isRemote } from './dial.ts'

/** Where a URI is from. */
export interface Origin {
  /** Whether a peer on another machine has named it. */
  readonly isRemote: boolean
  /** The daemon that may get our handshake, as `address:port`; true for any, and null for none. */
  readonly trusted: string | true | null
  /** What other daemons get: the handshake that came with the proxy. */
  readonly handshake: unknown
}

export interface ConnectorOptions {
  readonly nameserver: Location
  readonly serializer: Serializer
  readonly maxMessageSize: number
  readonly handshake: ClientHandshake
  readonly tls: TlsOptions | undefined
  /** For the proxies that a daemon sends. */
  readonly importerFor: (origin: Omit<Origin, 'handshake'>) => Importer
}

export const HELLO = 'hello'

/** Looks a URI up, connects and makes the handshake. */
export async function connectTo(
  uri: Uri,
  origin: Origin,
  options: ConnectorOptions,
  signal: AbortSignal,
): Promise<Connection> {
  const open = (object: string, location: Location, from: Origin): Promise<Connection> =>
    openConnection({ object, location }, from, options, signal)
  if (uri.protocol === 'PYRO') return open(uri.object, uri.location, origin)
  const names = await open(NAMESERVER, uri.location ?? options.nameserver, { ...origin, handshake: HELLO })
  const from = { ...origin, isRemote: origin.isRemote || isRemote(names.socket) }
  const found = await lookUp(uri, names).finally(() => names.close())
  return open(found.object, found.location, from)
}

async function lookUp({ protocol, object }: Uri, names: Connection): Promise<Uri & { protocol: 'PYRO' }> {
  const [method, args] =
    protocol === 'PYRONAME' ? ['lookup', [object]] : ['yplookup', [object.split(','), null, false]]
  let result: unknown
  try {
    result = names.resultOf(await names.call({ method, args, kwargs: dict({}), flags: 0 }))
  } catch (cause) {
    if (cause instanceof ConnectionLost) throw unavailable('the Pyro nameserver', cause)
    if (!(cause instanceof RemoteError) || cause.type !== NAMING_ERROR) throw cause
  }
  const all =
    result instanceof Map ? [...result.values()] : isRecord(result) ? Object.values(result) : [result]
  const text: unknown = all[randomInt(Math.max(1, all.length))]
  if (text === undefined)
    throw new ServiceNotFound(`The Pyro nameserver has nothing for ${protocol}:${object}`)
  const found = typeof text === 'string' ? parseUri(text) : null
  if (found?.protocol === 'PYRO') return found
  throw malformed(`the nameserver has no PYRO: URI for ${protocol}:${object}`)
}

async function openConnection(
  { object, location }: { object: string; location: Location },
  origin: Origin,
  { serializer, maxMessageSize, handshake, tls, importerFor }: ConnectorOptions,
  signal: AbortSignal,
): Promise<Connection> {
  const uri = uriAt(object, location)
  const socket = await dial(location, { tls, isNamedRemotely: origin.isRemote, signal }).catch(
    (cause: unknown) => {
      throw cause instanceof RemoteError ? cause : unavailable(uri, cause)
    },
  )
  const connection = new Connection(socket, { object, serializer, maxMessageSize })
  try {
    const address = addressOf(socket, location)
    const isTrusted = object !== NAMESERVER && (origin.trusted === true || origin.trusted === address)
    const { data = HELLO, check } = isTrusted ? handshake : { data: origin.handshake, check: undefined }
    const place = { endpoint: uri, key: undefined }
    const given: unknown = isTrusted && typeof data === 'function' ? data(place) : data
    const answer = await connection.greet(new Converter(serializer.name).convert(given), uri)
    check?.(answer, place)
    connection.importer = importerFor({
      isRemote: origin.isRemote || isRemote(socket),
      trusted: isTrusted ? address : null,
    })
    return connection
  } catch (error) {
    connection.close()
    if (!(error instanceof ConnectionLost)) throw error
    const hint = serializer.name === 'msgpack' ? '. Is msgpack installed in its Python?' : ''
    throw unavailable(uri, error.cause ?? new Error(`it ended the connection during the handshake${hint}`))
  }
}

/** The same for all names of a daemon. */
function addressOf({ remoteAddress: host, remotePort: port }: Socket, location: Location): string {
  return locationText(host === undefined || port === undefined ? location : { host, port })
}

function unavailable(what: string, cause: unknown): ServiceNotAvailable {
  const reasons: unknown[] = cause instanceof AggregateError ? cause.errors : [cause]
  const text = reasons.map((each) => (each as Error).message).join('; ')
  return new ServiceNotAvailable(`Cannot connect to ${what}: ${text}`, { cause })
}
