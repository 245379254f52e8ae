import { ConfigurationError } from '../common/errors.ts'

/** The address of a daemon: a host and port, or the path of a Unix socket. */
export type Location = TcpLocation | { readonly path: string }

export interface TcpLocation {
  readonly host: string
  readonly port: number
}

export interface DirectUri {
  readonly object: string
  readonly location: Location
}

/**
 * A parsed URI. For `PYRONAME` and `PYROMETA`, `location` is the nameserver's address, if the URI has one.
 */
export type Uri =
  | (DirectUri & { readonly protocol: 'PYRO' })
  | {
      readonly protocol: 'PYRONAME' | 'PYROMETA'
      readonly object: string
      readonly location: Location | null
    }

export const NAMESERVER_PORT = 9090
const MAX_URI_LENGTH = 4096
/** The prefix of an IPv4-mapped IPv6 address. */
const IPV4_MAPPED_PREFIX = /^::ffff:(?=\d+\.)/

/**
 * Parses a `PYRO`, `PYRONAME` or `PYROMETA` URI.
 *
 * @throws {@link ConfigurationError} if the URI is invalid.
 */
export function parseUri(text: string): Uri {
  const isText = typeof text === 'string' && text.length <= MAX_URI_LENGTH
  const [, scheme, object, place] = (isText && /^(PYRO(?:NAME|META)?):([^\s@]+)(?:@(.+))?$/i.exec(text)) || []
  const protocol = scheme?.toUpperCase()
  if (object !== undefined && (protocol === 'PYRONAME' || protocol === 'PYROMETA'))
    return { protocol, object, location: place === undefined ? null : parseLocation(place, NAMESERVER_PORT) }
  if (object !== undefined && place !== undefined)
    return { protocol: 'PYRO', object, location: parseLocation(place) }
  throw new ConfigurationError(
    `${JSON.stringify(String(text).slice(0, 200))} is not a Pyro URI: use PYRO:id@host:port, PYRONAME:name or PYROMETA:tag,tag`,
  )
}

/** Parses `host:port` or `[::1]:port`. */
export function parseTcpLocation(text: string, defaultPort?: number): TcpLocation | null {
  const [, ipv6Host, host = ipv6Host, digits] =
    /^(?:\[([\w:.%]+)\]|([^\s:/@[\]]+))(?::(\d+))?$/.exec(text) ?? []
  const port = Number(digits ?? defaultPort)
  return host !== undefined && port >= 1 && port <= 65_535 ? { host, port } : null
}

/** Parses a TCP location or `./u:path`. Throws {@link ConfigurationError}. */
export function parseLocation(text: string, defaultPort?: number): Location {
  const location = /^\.\/u:./.test(text) ? { path: text.slice(4) } : parseTcpLocation(text, defaultPort)
  if (location) return location
  throw new ConfigurationError(
    `${JSON.stringify(text)} is not a Pyro address: use host:port, [IPv6 address]:port or ./u:path`,
  )
}

export function formatLocation(location: Location): string {
  if ('path' in location) return `./u:${location.path}`
  const host = location.host.replace(IPV4_MAPPED_PREFIX, '')
  return `${host.includes(':') ? `[${host}]` : host}:${location.port}`
}

export function formatUri(object: string, location: Location): string {
  return `PYRO:${object}@${formatLocation(location)}`
}

/**
 * Returns the address for outgoing URIs: `advertise` (`host` or `host:port`) if it is set, or else the given
 * location.
 */
export function resolveAdvertised(advertise: string | undefined, { host, port }: TcpLocation): TcpLocation {
  return parseTcpLocation(advertise ?? '', port) ?? { host: host.replace(IPV4_MAPPED_PREFIX, ''), port }
}

/** Removes the brackets from an IPv6 address, for `listen`. */
export function stripBrackets(host: string): string {
  return host.replace(/^\[(.*)\]$/, '$1')
}

/** Whether a host stands for all addresses of the machine. */
export function isWildcard(host: string): boolean {
  return /^(?:0\.0\.0\.0|[0:]*)$/.test(host)
}

/** Formats a location as a ZeroMQ endpoint. */
export function toEndpoint(location: Location): string {
  return 'path' in location ? `ipc://${location.path}` : `tcp://${formatLocation(location)}`
}
