import { DeviceError } from '../target/errors.ts'
import { sshVersion } from './ssh-client.ts'
import { legacyOptions } from './ssh-legacy.ts'
import { resolveConfig, type SshHost } from './ssh-resolve.ts'
import { userConfig } from './ssh-user-config.ts'

export interface SshOptions {
  /** What happens with a key of a host that is not known yet. */
  hostKey?: 'new' | 'known' | `SHA256:${string}` | undefined
  /** Accept key exchanges, ciphers and keys that ssh no longer offers by itself. */
  legacy?: boolean | undefined
  /** A file with a private key. */
  identity?: string | undefined
  /** A file with keys of hosts, instead of the user's. */
  knownHosts?: string | undefined
  /** A file instead of `~/.ssh/config`. */
  sshConfig?: string | undefined
  connectTimeout: number
}

/** How a connection begins, and what it is for. */
export interface Way {
  /** The configuration that leads through a jump host. */
  through?: string | undefined
  /** The socket by which others use the connection, too. */
  socket?: string | undefined
  /** It carries a file. */
  isBulk?: boolean
}

/**
 * This session is a terminal and nothing else, and ends with its program. Each option is given from the version on that knows it:
 * `IgnoreUnknown` would take the place of the user's.
 */
const PLAIN_SESSION = [
  ['ClearAllForwardings yes', 0],
  ['RemoteCommand none', 706],
  ['SessionType default', 807],
  ['ForkAfterAuthentication no', 807],
  ['StdinNull no', 807],
] as const

/**
 * A configuration for ssh. The first value of an option wins: so what comes before the user's and the system's files cannot be
 * changed by them, and what comes behind are defaults. Jump hosts that those files name are reached with the same configuration,
 * so what is about the host alone stands below its name.
 */
export async function sshConfig(target: SshOptions & SshHost, way: Way = {}): Promise<string> {
  const own = await userConfig(target.sshConfig, target.about)
  const version = await sshVersion()
  const text = (legacy: readonly string[]) =>
    [
      ...hostOptions(target, way, version),
      ...legacy,
      'Host *',
      ...own,
      'Host *',
      'ServerAliveInterval 30',
      // These processors compute AES much faster than ssh's first choice
      ...(way.isBulk && version >= 802 && process.arch === 'x64' ? ['Ciphers ^aes128-gcm@openssh.com'] : []),
      '',
    ].join('\n')
  const configured = target.legacy ? await resolveConfig(text([]), target) : null
  return text(configured === null ? [] : await legacyOptions(configured.values))
}

function hostOptions(options: SshOptions & SshHost, way: Way, version: number): string[] {
  const { hostKey = 'new', identity, knownHosts } = options
  const { user, host, port } = options.address
  const isPinned = hostKey.startsWith('SHA256:')
  return [
    `ConnectTimeout ${Math.ceil(options.connectTimeout / 1000) + 1}`,
    'NumberOfPasswordPrompts 1',
    `Host ${host}`,
    // The log says how far a connection got
    'LogLevel DEBUG1',
    // From version 10 on, a user may have tokens, too
    ...(user === null ? [] : [`User ${version < 1000 ? argument(user) : quoted(user)}`]),
    ...(port === null ? [] : [`Port ${port}`]),
    ...(identity === undefined ? [] : [`IdentityFile ${quoted(identity)}`, 'IdentitiesOnly yes']),
    ...(knownHosts === undefined || isPinned ? [] : [`UserKnownHostsFile ${quoted(knownHosts)}`]),
    ...(hostKey === 'known' ? ['StrictHostKeyChecking yes'] : []),
    // ssh asks only about keys that it does not know
    ...(isPinned
      ? [
          'StrictHostKeyChecking ask',
          'UserKnownHostsFile /dev/null',
          'GlobalKnownHostsFile /dev/null',
          'VerifyHostKeyDNS no',
          'NoHostAuthenticationForLocalhost no',
          'FingerprintHash sha256',
          ...(version < 805 ? [] : ['KnownHostsCommand none']),
        ]
      : []),
    'BatchMode no',
    ...(way.socket === undefined ? ['ControlMaster no', 'PermitLocalCommand no'] : shared(way.socket)),
    ...(way.through === undefined ? [] : behind(way.through)),
    ...PLAIN_SESSION.flatMap(([option, since]) => (version < since ? [] : [option])),
  ]
}

function behind(config: string): string[] {
  const command = `ssh -F ${inShell(config)} -W '[%h]:%p' -- jump`
  // Behind another jump host, the same address may be another host: the user's own connections are not used
  return [`ProxyCommand ${command}`, 'ProxyUseFdpass no', 'ControlPath none']
}

/** It prints a line when others can use it. */
function shared(socket: string): string[] {
  return [
    'ControlMaster yes',
    `ControlPath ${quoted(socket)}`,
    'ControlPersist no',
    'PermitLocalCommand yes',
    'LocalCommand echo open',
  ]
}

/** The configuration of a client that uses the connection behind a socket, and never opens one itself. */
export function sharedConfig(socket: string): string {
  return `LogLevel DEBUG1\nControlPath ${quoted(socket)}\nProxyCommand false\n`
}

/** An argument of an option that has tokens. */
function quoted(text: string): string {
  return argument(text.replaceAll('%', '%%'))
}

/** A backslash is an escape only before a quote or a backslash. */
function argument(text: string): string {
  if (/[\r\n\0]/.test(text))
    throw new DeviceError(`ssh cannot use ${JSON.stringify(text)}, which has a line break`)
  return `"${text.replace(/"|\\(?=["'\\]|$)/g, '\\$&')}"`
}

function inShell(path: string): string {
  return `'${path.replaceAll('%', '%%').replaceAll("'", `'\\''`)}'`
}
