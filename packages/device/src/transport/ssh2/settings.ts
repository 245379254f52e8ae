import { homedir, userInfo } from 'node:os'
import { join } from 'node:path'
import { DeviceError } from '../../target/errors.ts'
import { sshDefaults } from '../ssh-client.ts'
import { buildSshConfig, type SshOptions } from '../ssh-config.ts'
import { type ResolvedConfig, resolveConfig, type SshHost } from '../ssh-resolve.ts'
import { type AlgorithmChoices, chooseAlgorithms } from './algorithms.ts'
import { expandHome, expandTokens, resolveFileList } from './paths.ts'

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
  isIdentitiesOnly: boolean
  agent: string | null
  /** The user's known_hosts files. New keys are added to the first. */
  knownHosts: readonly string[]
  globalKnownHosts: readonly string[]
  isStrict: boolean
  isHashed: boolean
  /** The allowed authentication methods, in order. */
  methods: readonly string[]
  algorithms: AlgorithmChoices
  /** The interval between keep-alive requests, and how many may stay unanswered. */
  serverAlive: { intervalMs: number; countMax: number }
}

export const DEFAULT_SERVER_ALIVE: Settings['serverAlive'] = { intervalMs: 30_000, countMax: 3 }

/** Unsupported options that cannot be ignored, because they affect the route or which hosts are trusted. */
const UNSUPPORTED_OPTIONS = ['proxyjump', 'proxycommand', 'revokedhostkeys', 'knownhostscommand']

/** Maps each authentication method to the option that can disable it. */
const OPTION_BY_METHOD: ReadonlyMap<string, string> = new Map([
  ['publickey', 'pubkeyauthentication'],
  ['keyboard-interactive', 'kbdinteractiveauthentication'],
  ['password', 'passwordauthentication'],
])

/** Resolves a host's settings with `ssh -G`. If ssh is not installed, the defaults apply. */
export async function resolveSettings(target: SettingsTarget): Promise<Settings> {
  // Legacy algorithms are added later, because ssh2 supports some that ssh may have dropped
  const config = await buildSshConfig({ ...target, legacy: false })
  const resolved = await resolveConfig(config, target)
  if (resolved === null) return defaultSettings(target)
  const missing = UNSUPPORTED_OPTIONS.find((name) => (resolved.values.get(name)?.[0] ?? 'none') !== 'none')
  if (missing !== undefined)
    throw new DeviceError(
      `ssh's configuration sets ${missing} for this host, which transport 'ssh2' does not support. Use 'openssh'.`,
      target.about,
    )
  return readSettings(resolved, config, target)
}

async function readSettings(
  resolved: ResolvedConfig,
  config: string,
  target: SettingsTarget,
): Promise<Settings> {
  const { values } = resolved
  const { host } = target.address
  const found = (name: string) => values.get(name)?.[0]
  const isAllowed = (method: string) => !/^(no|false)$/.test(found(OPTION_BY_METHOD.get(method) ?? '') ?? '')
  const identities = (values.get('identityfile') ?? []).filter((each) => each !== 'none')
  return {
    host: found('hostname') ?? host,
    port: Number(found('port') ?? 22),
    user: found('user') ?? userInfo().username,
    alias: found('hostkeyalias') ?? null,
    identities: identities.map((each) => expandTokens(each, resolved, host)),
    isIdentitiesOnly: found('identitiesonly') === 'yes',
    agent: resolveAgentSocket(found('identityagent') ?? 'SSH_AUTH_SOCK'),
    knownHosts: await resolveFileList('userknownhostsfile', resolved, config),
    globalKnownHosts: await resolveFileList('globalknownhostsfile', resolved, config),
    isStrict: /^(yes|true)$/.test(found('stricthostkeychecking') ?? ''),
    isHashed: found('hashknownhosts') === 'yes',
    methods: (found('preferredauthentications')?.split(',') ?? [...OPTION_BY_METHOD.keys()]).filter(
      isAllowed,
    ),
    algorithms: chooseAlgorithms(values, await sshDefaults(), target.legacy ?? false),
    serverAlive: {
      intervalMs: Number(found('serveraliveinterval')) * 1000 || DEFAULT_SERVER_ALIVE.intervalMs,
      countMax: Number(found('serveralivecountmax')) || DEFAULT_SERVER_ALIVE.countMax,
    },
  }
}

function defaultSettings({
  address,
  identity,
  knownHosts,
  hostKey,
  legacy = false,
}: SettingsTarget): Settings {
  const own = ['id_ed25519', 'id_ecdsa', 'id_rsa'].map((name) => join(homedir(), '.ssh', name))
  return {
    host: address.host,
    port: address.port ?? 22,
    user: address.user ?? userInfo().username,
    alias: null,
    identities: identity === undefined ? own : [expandHome(identity)],
    isIdentitiesOnly: identity !== undefined,
    agent: resolveAgentSocket('SSH_AUTH_SOCK'),
    knownHosts: [knownHosts ?? '~/.ssh/known_hosts'].flat().map(expandHome),
    globalKnownHosts: [],
    isStrict: hostKey === 'known',
    isHashed: false,
    methods: [...OPTION_BY_METHOD.keys()],
    algorithms: chooseAlgorithms(new Map(), new Map(), legacy),
    serverAlive: DEFAULT_SERVER_ALIVE,
  }
}

function resolveAgentSocket(place: string): string | null {
  if (place === 'none') return null
  const variable = place === 'SSH_AUTH_SOCK' ? place : /^\$\{?(\w+)\}?$/.exec(place)?.[1]
  return (variable === undefined ? expandHome(place) : process.env[variable]) || null
}
