import { homedir, userInfo } from 'node:os'
import { join } from 'node:path'
import { DeviceError } from '../../target/errors.ts'
import { sshDefaults } from '../ssh-client.ts'
import { type SshOptions, sshConfig } from '../ssh-config.ts'
import { type Resolved, resolveConfig, type SshHost } from '../ssh-resolve.ts'
import { type Choices, choicesOf } from './algorithms.ts'
import { filesOf, withHome, withTokens } from './paths.ts'

export interface SettingsTarget extends SshOptions, SshHost {}

/** The settings from ssh's configuration that this transport supports. */
export interface Settings {
  host: string
  port: number
  user: string
  /** The host's name in `known_hosts` (`HostKeyAlias`), or null. */
  alias: string | null
  identities: readonly string[]
  /** Whether to use only those agent keys that match `identities`. */
  isLimited: boolean
  agent: string | null
  /** The user's known_hosts files. New keys are added to the first. */
  knownHosts: readonly string[]
  globalKnownHosts: readonly string[]
  isStrict: boolean
  isHashed: boolean
  /** The allowed authentication methods, in order. */
  methods: readonly string[]
  algorithms: Choices
}

/** Unsupported options that cannot be ignored, because they affect the route or which hosts are trusted. */
const MISSING = ['proxyjump', 'proxycommand', 'revokedhostkeys', 'knownhostscommand']

/** Maps each authentication method to the option that can disable it. */
const METHODS: ReadonlyMap<string, string> = new Map([
  ['publickey', 'pubkeyauthentication'],
  ['keyboard-interactive', 'kbdinteractiveauthentication'],
  ['password', 'passwordauthentication'],
])

/** Resolves a host's settings with `ssh -G`. If ssh is not installed, the defaults apply. */
export async function settingsOf(target: SettingsTarget): Promise<Settings> {
  // Legacy algorithms are added later, because ssh2 supports some that ssh may have dropped
  const config = await sshConfig({ ...target, legacy: false })
  const resolved = await resolveConfig(config, target)
  if (resolved === null) return defaultsFor(target)
  const missing = MISSING.find((name) => (resolved.values.get(name)?.[0] ?? 'none') !== 'none')
  if (missing !== undefined)
    throw new DeviceError(
      `ssh's configuration sets ${missing} for this host, which transport 'ssh2' does not support. Use 'openssh'.`,
      target.about,
    )
  return settingsIn(resolved, config, target)
}

async function settingsIn(resolved: Resolved, config: string, target: SettingsTarget): Promise<Settings> {
  const { values } = resolved
  const { host } = target.address
  const found = (name: string) => values.get(name)?.[0]
  const isAllowed = (method: string) => !/^(no|false)$/.test(found(METHODS.get(method) ?? '') ?? '')
  const identities = (values.get('identityfile') ?? []).filter((each) => each !== 'none')
  return {
    host: found('hostname') ?? host,
    port: Number(found('port') ?? 22),
    user: found('user') ?? userInfo().username,
    alias: found('hostkeyalias') ?? null,
    identities: identities.map((each) => withTokens(each, resolved, host)),
    isLimited: found('identitiesonly') === 'yes',
    agent: agentAt(found('identityagent') ?? 'SSH_AUTH_SOCK'),
    knownHosts: await filesOf('userknownhostsfile', resolved, config),
    globalKnownHosts: await filesOf('globalknownhostsfile', resolved, config),
    isStrict: /^(yes|true)$/.test(found('stricthostkeychecking') ?? ''),
    isHashed: found('hashknownhosts') === 'yes',
    methods: (found('preferredauthentications')?.split(',') ?? [...METHODS.keys()]).filter(isAllowed),
    algorithms: choicesOf(values, await sshDefaults(), target.legacy ?? false),
  }
}

function defaultsFor({ address, identity, knownHosts, hostKey, legacy = false }: SettingsTarget): Settings {
  const own = ['id_ed25519', 'id_ecdsa', 'id_rsa'].map((name) => join(homedir(), '.ssh', name))
  return {
    host: address.host,
    port: address.port ?? 22,
    user: address.user ?? userInfo().username,
    alias: null,
    identities: identity === undefined ? own : [withHome(identity)],
    isLimited: identity !== undefined,
    agent: agentAt('SSH_AUTH_SOCK'),
    knownHosts: [withHome(knownHosts ?? '~/.ssh/known_hosts')],
    globalKnownHosts: [],
    isStrict: hostKey === 'known',
    isHashed: false,
    methods: [...METHODS.keys()],
    algorithms: choicesOf(new Map(), new Map(), legacy),
  }
}

function agentAt(place: string): string | null {
  if (place === 'none') return null
  const variable = place === 'SSH_AUTH_SOCK' ? place : /^\$\{?(\w+)\}?$/.exec(place)?.[1]
  return (variable === undefined ? withHome(place) : process.env[variable]) || null
}
