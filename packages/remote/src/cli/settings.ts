import { readFileSync } from 'node:fs'
import { decodeText, parseJson } from 'czmq/text'
import { nearest } from '../common/suggestions.ts'
import { UsageError } from './problems.ts'
import { isOfService } from './service-variables.ts'

/** Of what kind a setting is: text, several texts, a number, a switch, or a list of objects. */
type Kind = 'text' | 'list' | 'number' | 'switch' | 'objects'

interface Setting {
  readonly kind: Kind
  readonly what: string
  /** Not to be shown. */
  readonly secret?: true
}

/** All settings: in a file under these names, in the environment as CZMQ_REMOTE_CONNECT_TIMEOUT, as flags. */
export const SETTINGS = {
  nameserver: {
    kind: 'list',
    what: 'the address of a nameserver: tcp://10.0.0.2:2012#<public key>, or lan#<public key>',
  },
  address: { kind: 'list', what: 'where to listen: tcp://127.0.0.1:*, ipc://…' },
  legacyAddress: {
    kind: 'text',
    what: 'one more address, for peers with ZeroJSON 1.0 that send large attachments slowly',
  },
  advertise: { kind: 'list', what: 'the address that clients connect to; * for the same port' },
  legacyAdvertise: { kind: 'text', what: 'the address at which peers with ZeroJSON 1.0 reach legacyAddress' },
  service: { kind: 'text', what: 'the name of the service: /com/foo/stock/1' },
  metadata: { kind: 'list', what: 'a tag by which clients find the service' },
  lease: { kind: 'number', what: 'milliseconds until a name expires that is not renewed' },
  grace: { kind: 'number', what: 'milliseconds that running calls and requests may take at shutdown' },
  certificate: { kind: 'text', what: 'the path of the certificate, for CURVE' },
  clients: { kind: 'text', what: 'a directory with the certificates of allowed clients' },
  insecure: { kind: 'switch', what: 'allow other machines to connect without CURVE' },
  timeout: { kind: 'number', what: 'milliseconds to wait for a response' },
  connectTimeout: { kind: 'number', what: 'milliseconds to wait for a connection' },
  stacks: {
    kind: 'text',
    what: 'what callers learn about errors: off (the message), on (also the stack), or variables (also their values)',
  },
  metrics: { kind: 'switch', what: 'count calls, for the gateway and Prometheus' },
  rules: {
    kind: 'objects',
    what: 'access rules: [{ "allow": "call", "roles": ["trader"] }], in the file or as JSON',
  },
  policy: { kind: 'text', what: 'whether callers need a token: required or optional' },
  authenticator: {
    kind: 'text',
    what: 'the address of the authenticator; by default the nameserver is asked',
  },
  token: { kind: 'text', what: 'the token of an authenticator', secret: true },
  store: { kind: 'text', what: 'where a nameserver stores names: a file, or http://127.0.0.1:2379 for etcd' },
  peer: { kind: 'list', what: 'another nameserver to share names with' },
  announce: {
    kind: 'switch',
    what: 'announce the nameserver in the local network, where clients find it as lan',
  },
  httpHost: { kind: 'text', what: 'the address that the gateway listens at' },
  httpPort: { kind: 'number', what: 'the port of the gateway' },
  httpKey: { kind: 'text', what: 'the key that requests must have', secret: true },
  httpNames: { kind: 'text', what: 'a regular expression for the interfaces that are shown' },
  httpCors: { kind: 'list', what: 'an origin whose web pages may send requests' },
  pyroHost: { kind: 'text', what: 'the address that the Pyro gateway listens at' },
  pyroPort: { kind: 'number', what: 'the port of the Pyro gateway; 9090 by default' },
  pyroKey: { kind: 'text', what: 'the key that Pyro clients must send', secret: true },
  pyroNames: { kind: 'text', what: 'a regular expression for the interfaces that Pyro clients can use' },
  pyroAdvertise: { kind: 'text', what: 'the host:port in the URIs that the Pyro gateway hands out' },
} as const satisfies Record<string, Setting>

/** The name of a setting. */
export type SettingName = keyof typeof SETTINGS

type ValueOf<K extends Kind> = K extends 'text'
  ? string
  : K extends 'list'
    ? string[]
    : K extends 'number'
      ? number
      : K extends 'objects'
        ? object[]
        : boolean

/** Settings as they are used. */
export type Settings = { [Name in SettingName]?: ValueOf<(typeof SETTINGS)[Name]['kind']> }

/** Where a setting comes from. */
export type Origin = 'file' | 'environment' | 'flag'

/** Settings, and where they come from. */
export interface Effective {
  readonly settings: Settings
  readonly origins: { [Name in SettingName]?: Origin }
}

const PREFIX = 'CZMQ_REMOTE_'
const NAMES = Object.keys(SETTINGS) as SettingName[]

/** How a setting is called in the environment. */
export function environmentName(name: string): string {
  return PREFIX + name.replace(/[A-Z]/g, (each) => `_${each}`).toUpperCase()
}

/**
 * The settings that count: those of the file, then the environment's, then flags.
 *
 * @throws {@link UsageError} for settings that do not exist, and values that are none.
 */
export function effective(
  flags: Readonly<Record<string, unknown>>,
  env: Readonly<Record<string, string | undefined>>,
): Effective {
  const path = typeof flags.config === 'string' ? flags.config : env[`${PREFIX}CONFIG`]
  const layers: [Origin, Settings][] = [
    ['file', path === undefined ? {} : fromFile(path)],
    ['environment', fromEnvironment(env)],
    ['flag', fromFlags(flags)],
  ]
  const settings: Settings = Object.assign({}, ...layers.map(([, each]) => each))
  const origins = Object.fromEntries(
    layers.flatMap(([origin, each]) => Object.keys(each).map((name) => [name, origin])),
  )
  return { settings, origins }
}

function fromFile(path: string): Settings {
  let json: unknown
  try {
    json = parseJson(decodeText(readFileSync(path)))
  } catch (error) {
    throw new UsageError(`${path}: ${(error as Error).message}`)
  }
  if (typeof json !== 'object' || json === null || Array.isArray(json))
    throw new UsageError(`${path} must contain a JSON object of settings`)
  return settingsOf(Object.entries(json), (name) => `${path}: '${name}'`)
}

function fromEnvironment(env: Readonly<Record<string, string | undefined>>): Settings {
  const byName = new Map(NAMES.map((name) => [environmentName(name), name]))
  const entries = Object.entries(env)
    .filter(([name, value]) => name.startsWith(PREFIX) && name !== `${PREFIX}CONFIG` && value !== undefined)
    .filter(([name, value]) => !isOfService(name, value ?? ''))
    .map(([name, value]): [string, unknown] => {
      const known = byName.get(name)
      if (known === undefined) throw new UsageError(`${name} is not a setting${hint(name, byName.keys())}`)
      return [known, fromText(known, value ?? '')]
    })
  return settingsOf(entries, environmentName)
}

/** In the environment all is text: lists have commas between their items. */
function fromText(name: SettingName, text: string): unknown {
  const { kind } = SETTINGS[name]
  if (kind === 'list') return text.split(',').filter((each) => each !== '')
  if (kind === 'number') return text.trim() === '' ? Number.NaN : Number(text)
  if (kind === 'objects') return json(text)
  if (kind === 'switch')
    return ({ 1: true, true: true, 0: false, false: false } as Record<string, unknown>)[text]
  return text
}

function json(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch {
    return undefined
  }
}

function fromFlags(flags: Readonly<Record<string, unknown>>): Settings {
  const known = NAMES.filter((name) => flags[name] !== undefined)
  return settingsOf(
    known.map((name) => [name, SETTINGS[name].kind === 'objects' ? json(String(flags[name])) : flags[name]]),
    (name) => `--${flagName(name)}`,
  )
}

/** How a setting is called on the command line. */
export function flagName(name: string): string {
  return name.replace(/[A-Z]/g, (each) => `-${each.toLowerCase()}`)
}

function settingsOf(
  entries: readonly (readonly [string, unknown])[],
  title: (name: string) => string,
): Settings {
  const settings: Record<string, unknown> = {}
  for (const [name, value] of entries) {
    if (!Object.hasOwn(SETTINGS, name))
      throw new UsageError(`${title(name)} is not a setting${hint(name, NAMES)}`)
    settings[name] = checked(SETTINGS[name as SettingName].kind, value, title(name))
  }
  return settings as Settings
}

function checked(kind: Kind, value: unknown, title: string): unknown {
  const list = kind === 'list' && typeof value === 'string' ? [value] : value
  if (isOf(kind, list)) return list
  const wanted = {
    text: 'text',
    list: 'a list of strings',
    number: 'a number, 0 or more',
    switch: 'true or false',
    objects: 'a list of objects',
  }
  throw new UsageError(`${title} must be ${wanted[kind]}`)
}

function isOf(kind: Kind, value: unknown): boolean {
  if (kind === 'text') return typeof value === 'string' && value !== ''
  if (kind === 'switch') return typeof value === 'boolean'
  if (kind === 'objects')
    return Array.isArray(value) && value.every((each) => typeof each === 'object' && each !== null)
  if (kind === 'number') return typeof value === 'number' && value >= 0 && value <= Number.MAX_SAFE_INTEGER
  return (
    Array.isArray(value) && value.length > 0 && value.every((each) => typeof each === 'string' && each !== '')
  )
}

function hint(name: string, names: Iterable<string>): string {
  const near = nearest(name, names)
  return near === undefined ? '' : `; did you mean ${near}?`
}

/** Only those settings that something else can be told. */
export function pick<Name extends SettingName>(
  settings: Settings,
  ...names: readonly Name[]
): Pick<Settings, Name> {
  return Object.fromEntries(
    names.filter((name) => settings[name] !== undefined).map((name) => [name, settings[name]]),
  ) as Pick<Settings, Name>
}
