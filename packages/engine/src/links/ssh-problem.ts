// Creates the errors for failed ssh connections. Each quotes ssh's output and suggests a fix.

import { NOTHING_THERE, type SshSettings } from './ssh-command.ts'
import type { SshEnd } from './ssh-process.ts'

interface Target {
  host: string
  language: 'node' | 'python'
  settings: SshSettings
}

interface Failure extends SshEnd {
  /** The text that arrived on stdout instead of a greeting. */
  stray: string
  /** The timeout in milliseconds, if ssh was killed for exceeding it. */
  lateAfter: number | null
}

/** The exit code for ssh's own errors. Any other code comes from the remote command. */
const OWN_ERROR = 255

/** Matches ssh's message for a server that closes the connection before login. */
export const DROPPED = /(?:kex|ssh)_exchange_identification|Connection (?:closed|reset) by \S+ port/

const ADVICE: readonly (readonly [RegExp, string])[] = [
  [/could not resolve/i, 'Check the name, or add it to ~/.ssh/config'],
  [
    /permission denied|too many authentication/i,
    'Nothing can ask for a password here, so ssh needs a key or an agent: ssh-copy-id HOST',
  ],
  [/identification has changed/i, 'If the machine was set up again, remove its old key: ssh-keygen -R HOST'],
  [/host key verification/i, 'To accept its key, connect once by hand: ssh HOST'],
  [
    /refused|timed out|no route|unreachable/i,
    'Check that sshd runs there, and that no firewall is in between',
  ],
  [
    DROPPED,
    'The server, or a jump host, closed the connection before the login. If many log in at once, raise MaxStartups of its sshd',
  ],
]

const INSTALL = 'Node.js and czmq-engine there (npm install --global @czmq/engine)'

export function connectProblem({ host, language, settings }: Target, failure: Failure): Error {
  const { exitCode, error, lateAfter } = failure
  const isNothingThere = exitCode === NOTHING_THERE
  // Omit the login profile's output if the script itself ran and found nothing
  const stray = isNothingThere ? '' : failure.stray
  const words = [failure.words, stray].filter((text) => text !== '').join('\n')
  const quoted = words && `: ${words}`
  if (error !== undefined) return programProblem(error, settings.command ?? 'ssh')
  if (lateAfter !== null) return new Error(`${host} did not answer by ssh within ${lateAfter} ms${quoted}`)
  if (isNothingThere) return new Error(`${missing(host, language)}${quoted}`)
  if (exitCode !== OWN_ERROR)
    return new Error(`${host} ended with exit code ${exitCode} before an engine could start${quoted}`)
  const advice = ADVICE.find(([pattern]) => pattern.test(words))?.[1].replace('HOST', host)
  return new Error(`Could not connect to ${host} by ssh${quoted}${advice ? `\n${advice}` : ''}`)
}

function missing(host: string, language: 'node' | 'python'): string {
  return language === 'node'
    ? `${host} has no czmq-engine. Install ${INSTALL}`
    : `${host} has neither python3 nor czmq-engine. Install Python 3.8 or later there, or ${INSTALL}`
}

function programProblem(error: NodeJS.ErrnoException, command: string): Error {
  const advice =
    'Install the client of OpenSSH (Debian: apt-get install openssh-client), or set { ssh: { command } } to its path'
  return error.code === 'ENOENT'
    ? new Error(`There is no program ${command}. ${advice}`, { cause: error })
    : new Error(`${command} could not be started: ${error.message}`, { cause: error })
}

export function versionProblem(host: string, theirs: string, ours: string): Error {
  return new Error(
    `${host} has version ${theirs} of @czmq/engine, and this program has ${ours}. Install the same one there: npm install --global @czmq/engine@${ours}`,
  )
}
