// Creates the errors for failed ssh connections. Each quotes ssh's output and suggests a fix.

import { EXIT_NOT_INSTALLED, type SshSettings } from './ssh-command.ts'
import type { SshExit } from './ssh-process.ts'

interface Target {
  host: string
  language: 'node' | 'python'
  settings: SshSettings
}

interface Failure extends SshExit {
  /** The text that arrived on stdout instead of a greeting. */
  strayOutput: string
  /** The timeout in milliseconds, if ssh was killed for exceeding it. */
  timedOutAfter: number | null
}

/** The exit code for ssh's own errors. Any other code comes from the remote command. */
const EXIT_SSH_ERROR = 255

/** Matches ssh's message for a server that closes the connection before login. */
export const DROPPED_BEFORE_LOGIN =
  /(?:kex|ssh)_exchange_identification|Connection (?:closed|reset) by \S+ port/

const ADVICE: readonly (readonly [RegExp, string])[] = [
  [/could not resolve/i, 'Check the name, or add it to ~/.ssh/config'],
  [
    /permission denied|too many authentication/i,
    'Password prompts are disabled, so ssh needs a key or an agent. To install your key, run: ssh-copy-id HOST',
  ],
  [/identification has changed/i, 'If the machine was reinstalled, remove its old key: ssh-keygen -R HOST'],
  [/host key verification/i, 'To accept its key, connect once by hand: ssh HOST'],
  [
    /refused|timed out|no route|unreachable/i,
    'Check that sshd runs there, and that no firewall blocks the connection',
  ],
  [
    DROPPED_BEFORE_LOGIN,
    'The server, or a jump host, closed the connection before the login. If many clients log in at once, raise MaxStartups in its sshd_config',
  ],
]

const INSTALL_ADVICE = 'Node.js and czmq-engine there (npm install --global @czmq/engine)'

export function createConnectError({ host, language, settings }: Target, failure: Failure): Error {
  const { exitCode, error, timedOutAfter } = failure
  const isNotInstalled = exitCode === EXIT_NOT_INSTALLED
  // If the script ran and found no host program, any stray output comes from the login profile, so omit it
  const stray = isNotInstalled ? '' : failure.strayOutput
  const output = [failure.stderr, stray].filter((text) => text !== '').join('\n')
  const quoted = output && `: ${output}`
  if (error !== undefined) return createSpawnError(error, settings.command ?? 'ssh')
  if (timedOutAfter !== null)
    return new Error(`${host} did not respond over ssh within ${timedOutAfter} ms${quoted}`)
  if (isNotInstalled) return new Error(`${describeMissing(host, language)}${quoted}`)
  if (exitCode !== EXIT_SSH_ERROR)
    return new Error(`${host} ended with exit code ${exitCode} before an engine could start${quoted}`)
  const advice = ADVICE.find(([pattern]) => pattern.test(output))?.[1].replace('HOST', host)
  return new Error(`Could not connect to ${host} by ssh${quoted}${advice ? `\n${advice}` : ''}`)
}

function describeMissing(host: string, language: 'node' | 'python'): string {
  return language === 'node'
    ? `${host} has no czmq-engine. Install ${INSTALL_ADVICE}`
    : `${host} has neither python3 nor czmq-engine. Install Python 3.8 or later there, or ${INSTALL_ADVICE}`
}

function createSpawnError(error: NodeJS.ErrnoException, command: string): Error {
  const advice =
    'Install the OpenSSH client (Debian: apt-get install openssh-client), or set { ssh: { command } } to its path'
  return error.code === 'ENOENT'
    ? new Error(`There is no program ${command}. ${advice}`, { cause: error })
    : new Error(`${command} could not be started: ${error.message}`, { cause: error })
}
