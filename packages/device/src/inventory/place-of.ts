import { isIPv6 } from 'node:net'
import { findDriver } from '../drivers/registry.ts'
import { InvalidInventory } from '../target/errors.ts'
import { destinationOf, type Place, routeOf, type Target } from '../target/place.ts'
import { type Secret, secret } from '../target/secret.ts'
import { type Address, parseUrl } from '../target/url.ts'
import { type Field, type Fields, isRecord } from './fields.ts'

/** Values for fields that the inventory does not set. */
export interface PlaceDefaults extends Omit<Place, 'url' | 'name'> {
  username?: string
  protocol?: 'ssh' | 'telnet'
  port?: number
}

/** What Ansible calls ssh. */
const SSH = /^(ansible\.\w+\.)?(network_cli|smart|paramiko|paramiko_ssh|libssh)$/

/**
 * Where a device is, and what is needed to log in there. What a URL says counts more than other fields.
 *
 * @throws DeviceError without secrets in its message
 */
export function placeOf(fields: Fields, defaults: PlaceDefaults): Place {
  const { username, protocol, port, jump: usual, ...others } = defaults
  const text = (field: Field) => textOf(fields.get(field), field)
  const written = text('url') ?? text('host') ?? text('name')
  if (written === undefined) throw new InvalidInventory('the device has no name, host or url')
  const address = parseUrl(isIPv6(written) ? `[${written}]` : withoutMask(written))
  const named = text('driver') ?? address.driver ?? others.driver ?? 'common'
  const isTelnet = named.toLowerCase().endsWith('_telnet')
  const given = text('protocol')?.toLowerCase().replace(SSH, 'ssh') ?? (isTelnet ? 'telnet' : protocol)
  const password = address.password ?? text('password')
  const [enable, identity] = [text('enable'), text('identity')]
  const own = { ...secretsOf(fields.get('secrets')), ...(enable !== undefined && { enable: secret(enable) }) }
  const way = text('jump')?.split(/[\s,]+/) ?? usual
  // Groups may have a jump host for all others
  const jump = given === 'local' ? undefined : way
  const place: Place = {
    ...others,
    url: urlOf({
      protocol: written.includes('://') ? address.protocol : (given ?? 'ssh'),
      user: address.user ?? text('username') ?? username ?? null,
      host: address.host,
      // Tables with empty cells make 22.0 of 22
      port: address.port ?? text('port')?.replace(/\.0+$/, '') ?? port ?? null,
    }),
    driver: findDriver(named).name,
    ...(password !== undefined && { password: secret(password) }),
    ...(Object.keys(own).length > 0 && { secrets: { ...others.secrets, ...own } }),
    ...(identity !== undefined && { identity }),
    ...(jump !== undefined && { jump: jumpsOf(jump, others) }),
  }
  routeOf(place)
  return place
}

/** The same place, with the password of its URL as a secret, and with defaults for what it leaves out. */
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
    driver: findDriver((isDefault ? others.driver : undefined) ?? driver).name,
    ...(Object.keys(secrets).length > 0 && { secrets }),
    ...(password !== null && { password: secret(password) }),
    ...(jump !== undefined && { jump: jumpsOf(jump, others) }),
  }
}

/** Hosts on the way, without passwords in their URLs. As with ssh itself, the same files say how to reach them. */
function jumpsOf(jump: Target | readonly Target[], { sshConfig, knownHosts }: PlaceDefaults): Place[] {
  const files = {
    ...(sshConfig !== undefined && { sshConfig }),
    ...(knownHosts !== undefined && { knownHosts }),
  }
  return [jump].flat().map((each) => normalised(each, files))
}

const LOGIN = ['username', 'protocol', 'port', 'driver', 'password', 'secrets']
const SSH_OPTIONS = ['hostKey', 'legacy', 'identity', 'knownHosts', 'sshConfig', 'jump', 'onward']

/** @throws TypeError for a name that does not exist, or a password that everybody could see. */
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

/** NetBox and spreadsheets write addresses with the length of their network. */
function withoutMask(host: string): string {
  return host.replace(/^([\d.]+)\/\d+$/, '$1')
}

type Parts = Pick<Address, 'user' | 'host'> & { protocol: string; port: string | number | null }

function urlOf({ protocol, user, host, port }: Parts): string {
  // Ansible has names for hosts that are this machine
  if (protocol === 'local') return `local://${host.startsWith('/') ? host : ''}`
  // A transcript has no user or port
  if (protocol === 'replay') return `replay://${host}`
  const login = user === null ? '' : `${encodeURIComponent(user)}@`
  return `${protocol}://${login}${isIPv6(host) ? `[${host}]` : host}${port === null ? '' : `:${port}`}`
}

/** Those that have no field of their own, by their names. */
function secretsOf(value: unknown = {}): Record<string, Secret> {
  if (!isRecord(value))
    throw new InvalidInventory('secrets is not an object with the names of secrets, such as enable')
  return Object.fromEntries(
    Object.entries(value).map(([name, each]) => [name, secret(textOf(each, 'secrets') ?? '')]),
  )
}

function textOf(value: unknown, field: Field): string | undefined {
  if (value === undefined) return undefined
  if (typeof value === 'object') throw new InvalidInventory(`${field} is not a string`)
  const text = String(value)
  if (text.startsWith('$ANSIBLE_VAULT'))
    throw new InvalidInventory(
      `${field} is encrypted by Ansible's vault. Decrypt it with ansible-vault, or leave it out and set it in defaults`,
    )
  if (/\{\{.*\}\}/.test(text))
    throw new InvalidInventory(
      `${field} is a template, which only Ansible evaluates. Write its value, or leave it out and set it in defaults`,
    )
  return ['password', 'enable', 'secrets'].includes(field) ? text : text.trim()
}
