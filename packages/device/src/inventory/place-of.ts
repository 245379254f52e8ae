import { isIPv6 } from 'node:net'
import { findDriver, isGeneric, keyOf } from '../drivers/registry.ts'
import { isEncoding } from '../target/encoding.ts'
import { InvalidInventory } from '../target/errors.ts'
import { destinationOf, type Place, routeOf, type Target } from '../target/place.ts'
import { type Secret, secret } from '../target/secret.ts'
import { type Address, parseUrl } from '../target/url.ts'
import { type Field, type Fields, plain, withoutMask } from './fields.ts'
import { fromHome } from './file-text.ts'
import { protocolOf } from './protocol.ts'
import type { Row } from './source.ts'
import { isRecord, Unevaluated, usable } from './values.ts'

/** Values for fields that the inventory does not set. */
export interface PlaceDefaults extends Omit<Place, 'url' | 'name'> {
  username?: string
  protocol?: 'ssh' | 'telnet'
  port?: number
}

/**
 * Builds a device's target from its fields. Values in a URL take precedence over separate fields.
 *
 * @throws DeviceError whose message contains no secrets
 */
export function placeOf(fields: Fields, row: Row, defaults: PlaceDefaults): Place {
  const { username, protocol, port, jump: usual, ...others } = defaults
  const text = (field: Field, fallback?: unknown) => textOf(fields.get(field), field, fallback)
  const written = text('url') ?? text('host') ?? text('name')
  if (written === undefined) throw new InvalidInventory('the device has no name, host or url')
  const host = withoutMask(written)
  const address = parseUrl(isIPv6(host) ? `[${host}]` : host)
  const named = text('driver') ?? address.driver ?? others.driver ?? 'common'
  const driver = driverName(named)
  const user = address.user ?? text('username', username)
  // Tools may export 22 as 22.0 if the column has empty cells
  const ownPort = address.port ?? text('port')?.replace(/\.0+$/, '')
  const password = address.password ?? text('password', others.password)
  const given = written.includes('://')
    ? address.protocol
    : protocolOf(text('protocol'), {
        name: text('name') ?? address.host,
        host: address.host,
        hasPort: ownPort !== undefined,
        hasLogin: user !== undefined || password !== undefined,
        isNetworkDevice: !['common', 'linux'].includes(driver) || isGeneric(named),
        isInherited: row.inheritsProtocol === true,
      })
  const [enable, identity] = [text('enable', others.secrets?.enable), text('identity', others.identity)]
  const own = { ...secretsOf(fields.get('secrets')), ...(enable !== undefined && { enable: secret(enable) }) }
  const sshConfig = textOf(fields.written('ssh_config_file'), 'ssh_config_file', others.sshConfig)
  const settings = { ...others, ...(sshConfig !== undefined && { sshConfig: fromHome(sshConfig) }) }
  // Ignore the jump host for a local device, which may have inherited it from a group
  const jump = given === 'local' ? undefined : (row.jump ?? text('jump')?.split(/[\s,]+/) ?? usual)
  if (jump instanceof InvalidInventory) throw jump
  const place: Place = {
    ...settings,
    url: urlOf({
      protocol: given ?? (named.toLowerCase().endsWith('_telnet') ? 'telnet' : (protocol ?? 'ssh')),
      user: user ?? username ?? null,
      host: written.includes('://') || given !== 'local' ? address.host : '',
      port: ownPort ?? port ?? null,
    }),
    ...driverFields(named),
    ...(password !== undefined && { password: secret(password) }),
    ...(Object.keys(own).length > 0 && { secrets: { ...others.secrets, ...own } }),
    ...(identity !== undefined && { identity }),
    ...encodingIn(fields.data),
    ...(jump !== undefined && { jump: jumpsOf(jump, settings) }),
  }
  routeOf(place)
  return place
}

/** Applies the defaults to a target, and moves a password from its URL into a secret. */
export function normalised(target: Target, defaults: PlaceDefaults): Place {
  const { username, protocol, port, ...others } = defaults
  const place = typeof target === 'string' ? { url: target } : target
  const { address, driver } = destinationOf(place)
  const { password } = parseUrl(place.url)
  const isDefault = place.driver === undefined && address.driver === null
  const secrets = { ...others.secrets, ...place.secrets }
  const jump = place.jump ?? others.jump
  return {
    ...others,
    ...place,
    url: urlOf({
      protocol: place.url.includes('://') ? address.protocol : (protocol ?? 'ssh'),
      user: address.user ?? username ?? null,
      host: address.host,
      port: address.port ?? port ?? null,
    }),
    ...driverFields((isDefault ? others.driver : undefined) ?? driver),
    ...(place.platform !== undefined && { platform: place.platform }),
    ...(Object.keys(secrets).length > 0 && { secrets }),
    ...(password !== null && { password: secret(password) }),
    ...(jump !== undefined && { jump: jumpsOf(jump, others) }),
  }
}

/**
 * Reads the field `encoding`. Existing inventories may use that name for something else, so it stays in
 * `data`, and applies only if it names an encoding.
 */
function encodingIn(data: Fields['data']): Pick<Place, 'encoding'> {
  const encoding = Object.entries(data).find(([name]) => plain(name) === 'encoding')?.[1]
  return isEncoding(encoding) ? { encoding } : {}
}

/** Resolves the driver, and keeps the inventory's name as `platform` if the two differ. */
function driverFields(name: string): Pick<Place, 'driver' | 'platform'> {
  const driver = driverName(name)
  return keyOf(name) === driver ? { driver } : { driver, platform: name }
}

/**
 * Resolves a driver name, but keeps `autodetect`: it is an alias of `common` that also turns on detection.
 */
function driverName(name: string): string {
  return /^autodetect$/i.test(name) ? 'autodetect' : findDriver(name).name
}

/** Normalises jump hosts. As in ssh, they use the same configuration and known_hosts files as the device. */
function jumpsOf(jump: Target | readonly Target[], { sshConfig, knownHosts }: PlaceDefaults): Place[] {
  const files = {
    ...(sshConfig !== undefined && { sshConfig }),
    ...(knownHosts !== undefined && { knownHosts }),
  }
  return [jump].flat().map((each) => normalised(each, files))
}

const OPTIONS: Readonly<Record<string, string>> = {
  username: '--user',
  password: '--ask-password',
  enable: '--ask-enable',
}
const LOGIN = ['username', 'protocol', 'port', 'driver', 'password', 'secrets', 'encoding']
const SSH_OPTIONS = ['hostKey', 'legacy', 'identity', 'knownHosts', 'sshConfig', 'jump', 'onward']

/** @throws TypeError for an unknown field, or a password given as a plain string. */
export function checkDefaults(defaults: PlaceDefaults): void {
  const known = [...LOGIN, ...SSH_OPTIONS]
  const unknown = Object.keys(defaults).find((name) => !known.includes(name))
  if (unknown !== undefined)
    throw new TypeError(`defaults has no field ${unknown}. Valid fields: ${known.join(', ')}`)
  const open = Object.entries({ password: defaults.password, ...defaults.secrets }).find(
    ([, value]) => typeof value === 'string',
  )
  if (open)
    throw new TypeError(`${open[0]} in defaults is a string. Write secret('…'), secret.env or secret.file`)
}

type Parts = Pick<Address, 'user' | 'host'> & { protocol: string; port: string | number | null }

function urlOf({ protocol, user, host, port }: Parts): string {
  // Local programs and transcripts have no user or port
  if (protocol === 'local' || protocol === 'replay') return `${protocol}://${host}`
  const login = user === null ? '' : `${encodeURIComponent(user)}@`
  return `${protocol}://${login}${host.includes(':') && isIPv6(host) ? `[${host}]` : host}${port === null ? '' : `:${port}`}`
}

/** Reads the field `secrets`, which holds named secrets that have no dedicated field. */
function secretsOf(value: unknown = {}): Record<string, Secret> {
  if (!isRecord(value))
    throw new InvalidInventory('secrets is not an object with the names of secrets, such as enable')
  return Object.fromEntries(
    Object.entries(value).map(([name, each]) => [name, secret(textOf(usable(each), 'secrets') ?? '')]),
  )
}

/**
 * Converts a value to a string. An unevaluated value yields undefined if there is a fallback, and throws
 * otherwise.
 */
function textOf(value: unknown, field: string, fallback?: unknown): string | undefined {
  if (value === undefined || (value instanceof Unevaluated && fallback !== undefined)) return undefined
  if (value instanceof Unevaluated) {
    const option = OPTIONS[field]
    const advice = option === undefined ? '' : `, or set it in defaults (${option})`
    throw new InvalidInventory(`${field} ${value.reason}. Write its value${advice}`)
  }
  if (typeof value === 'object') throw new InvalidInventory(`${field} is not a string`)
  return ['password', 'enable', 'secrets'].includes(field) ? String(value) : String(value).trim()
}
