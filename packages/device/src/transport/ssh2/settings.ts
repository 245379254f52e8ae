import { homedir, userInfo } from 'node:os'
import { join } from 'node:path'
import { DeviceError } from '../../target/errors.ts'
import { sshDefaults } from '../ssh-client.ts'
import { type SshOptions, sshConfig } from '../ssh-config.ts'
import { type Resolved, resolveConfig, type SshHost } from '../ssh-resolve.ts'
import { type Choices, choicesOf } from './algorithms.ts'
import { filesOf, withHome, withTokens } from './paths.ts'

export interface SettingsTarget extends SshOptions, SshHost {}

/** What ssh's configuration says about a host, as far as this transport follows it. */
export interface Settings {
  host: string
  port: number
  user: string
  /** What `known_hosts` calls the host, if that is not its name. */
  alias: string | null
  identities: readonly string[]
  /** Of an agent, only keys of these files are used. */
  isLimited: boolean
  agent: string | null
  /** New keys are added to the first one. */
  knownHosts: readonly string[]
  globalKnownHosts: readonly string[]
  isStrict: boolean
  isHashed: boolean
  /** The methods of authentication that may be used, in their order. */
  methods: readonly string[]
  algorithms: Choices
}

/** Options that change where a connection leads to or whom it trusts, and that this transport does not have. */
const MISSING = ['proxyjump', 'proxycommand', 'revokedhostkeys', 'knownhostscommand']

/** Each method of authentication, and the option that can forbid it. */
const METHODS: ReadonlyMap<string, string> = new Map([
  ['publickey', 'pubkeyauthentication'],
  ['keyboard-interactive', 'kbdinteractiveauthentication'],
  ['password', 'passwordauthentication'],
])

/** Asks `ssh -G`, which reads the configuration as for a connection. Without ssh there is no configuration, either. */
export async function settingsOf(target: SettingsTarget): Promise<Settings> {
  // The package has old algorithms that ssh may have lost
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
