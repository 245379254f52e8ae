import { isIPv6 } from 'node:net'
import { containsKey, cutAtKey } from '../../../shared/src/private-keys.ts'
import { InvalidUrl, UnsupportedProtocol } from './errors.ts'

/** The supported URL schemes. */
export type Protocol = 'ssh' | 'telnet' | 'local' | 'replay'

/** The parts of a device URL. Omitted parts are null. */
export interface Address {
  protocol: Protocol
  user: string | null
  password: string | null
  /**
   * The host name or address. For `local`, a program and its arguments, or empty; for `replay`, the path of a
   * transcript.
   */
  host: string
  port: number | null
  driver: string | null
}

const PROTOCOLS: readonly string[] = ['ssh', 'telnet', 'local', 'replay']
const URL_FORM = '[ssh|telnet]://[user[:password]@]host[:port][/driver]'
/**
 * Matches user names that ssh also rejects, because they could inject an option, or a command into a
 * `ProxyCommand` with `%r`.
 */
const UNSAFE_USER = /(^|\s)-|[\p{Cc}'`";&<>|(){}]|\\$/u
const HOST_NAME = /^[A-Za-z0-9_][\w.-]*$/

/**
 * Parses `[ssh|telnet|local]://[user[:password]@]host[:port][/driver]`. Only the host is required.
 *
 * @throws InvalidUrl whose message omits the password
 * @throws UnsupportedProtocol
 */
export function parseUrl(text: string): Address {
  const [, scheme, rest = ''] = /^(?:([A-Za-z][\w+.-]*):\/\/)?(.*)$/s.exec(text) ?? []
  const protocol = (scheme ?? 'ssh').toLowerCase()
  if (!isProtocol(protocol))
    throw new UnsupportedProtocol(
      `${protocol} is not supported. Write ssh:// or telnet:// before the host, or local:// for this machine.`,
    )

  if (protocol === 'replay' && rest === '')
    throw new InvalidUrl(`The file is missing in ${text}. The form is replay:///path/file`)
  if (protocol === 'replay') return { ...NO_LOGIN, protocol, host: rest, port: null, driver: null }
  if (protocol === 'local')
    return { ...NO_LOGIN, protocol, host: parseProgram(rest, text), port: null, driver: null }

  // Split at the last "@": a password may contain "@" or "/", but a host or driver cannot
  const at = rest.lastIndexOf('@')
  const invalid = (reason: string) =>
    new InvalidUrl(`${reason} in ${cutAtKey(redactPassword(text))}. The form is ${URL_FORM}`)
  return {
    protocol,
    ...parseLogin(rest.slice(0, Math.max(at, 0)), invalid),
    ...parseHostPart(rest.slice(at + 1), invalid),
  }
}

/** Returns the default name of a device. */
export function defaultDeviceName({ protocol, host }: Pick<Address, 'protocol' | 'host'>): string {
  if (protocol !== 'local') return host
  return /([^/\s]+)(\s|$)/.exec(host)?.[1] ?? 'localhost'
}

/** Returns the program of a local:// URL, or an empty string for the user's shell. */
function parseProgram(rest: string, text: string): string {
  const program = rest.replace(/^localhost(?=\/|$)/, '')
  if (program === '' || /^\/[^\s/]/.test(program)) return program
  throw new InvalidUrl(`${text} is not local:// or local:///path/of/a/program`)
}

const NO_LOGIN = { user: null, password: null }

type UrlErrorFactory = (reason: string) => InvalidUrl

function isProtocol(text: string): text is Protocol {
  return PROTOCOLS.includes(text)
}

function parseLogin(text: string, invalid: UrlErrorFactory): Pick<Address, 'user' | 'password'> {
  const colon = text.indexOf(':')
  const user = decode(colon < 0 ? text : text.slice(0, colon), invalid)
  if (UNSAFE_USER.test(user))
    throw invalid(
      'The user has a word that begins with "-", a control character or one of \' ` " ; & < > | ( ) { }',
    )
  return { user: user || null, password: colon < 0 ? null : decode(text.slice(colon + 1), invalid) }
}

function decode(text: string, invalid: UrlErrorFactory): string {
  try {
    return decodeURIComponent(text)
  } catch {
    throw invalid('A "%" that is part of the user or password must be written as %25')
  }
}

function parseHostPart(text: string, invalid: UrlErrorFactory): Pick<Address, 'host' | 'port' | 'driver'> {
  const [, bracketed, name = '', port, driver] =
    /^(?:\[([^\]]*)\]|([^:/]*))(?::([^/]*))?(?:\/(.*))?$/s.exec(text) ?? []
  const host = bracketed ?? name
  if (host === '') throw invalid('The host is missing')
  if (
    bracketed === undefined
      ? !HOST_NAME.test(host) || (host.length > 63 && !host.includes('.') && containsKey(host))
      : !isIPv6(host)
  )
    throw invalid('The host is not a name or an address')
  return { host, port: port === undefined ? null : parsePort(port, invalid), driver: driver || null }
}

function parsePort(text: string, invalid: UrlErrorFactory): number {
  const port = Number(text)
  if (/^\d+$/.test(text) && port > 0 && port < 65_536) return port
  throw invalid('The port is not a number from 1 to 65535')
}

/**
 * Removes anything that may be a password from a URL. That includes the text after a colon if the host was
 * forgotten, and the text after a space following the host.
 */
function redactPassword(text: string): string {
  const [, scheme = '', rest = ''] = /^([^:/]*:\/\/)?(.*)$/s.exec(text) ?? []
  const colon = rest.indexOf(':')
  const at = rest.lastIndexOf('@')
  const hasPassword = colon >= 0 && (at < 0 || colon < at)
  const shown = hasPassword ? `${rest.slice(0, colon)}:…${at < 0 ? '' : rest.slice(at)}` : rest
  return scheme + shown.replace(/(\S\s+)\S[^@]*$/s, '$1…')
}
