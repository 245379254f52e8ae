import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process'
import { generateKeyPairSync } from 'node:crypto'
import { type EventEmitter, once } from 'node:events'
import { connect, createServer, type Socket } from 'node:net'
import ssh2, { type Attempt, type Channel } from 'ssh2'
import { freePort } from '../../../../test/helpers/port.ts'

export interface PasswordOptions {
  user?: string
  password?: string
  /** The code to ask for after the password, by keyboard-interactive. */
  code?: string
  /** A question to ask after the password instead, whose answer must be "yes". */
  question?: string
  banner?: string
  /** The private host key. */
  hostKey?: string
  /** The PATH of the server's shell; this process's by default. */
  programs?: string
  /** Called when a client asks for a session, before the server accepts it. */
  beforeSession?(): void
  /** Handles the requests of a session, instead of the shell. */
  serve?(session: EventEmitter): void
}

/** An ssh server with password authentication and a shell, which needs no system user. */
export interface PasswordServer {
  readonly port: number
  /** The passwords that clients have sent. */
  readonly attempts: readonly string[]
  /** The destinations of forwarded connections. */
  readonly forwarded: readonly string[]
  /** Ends all connections. */
  drop(): void
  /** Ends all connections after the data that has been sent, as a host that hangs up does. */
  hangUp(): void
  /** Resolves when all current clients have disconnected. */
  left(): Promise<void>
  stop(): Promise<void>
}

/** Generates a host key with node:crypto, because some keys that ssh2 generates are malformed. */
function newHostKey(): string {
  const { privateKey } = generateKeyPairSync('ec', {
    namedCurve: 'P-256',
    publicKeyEncoding: { type: 'spki', format: 'pem' },
    privateKeyEncoding: { type: 'sec1', format: 'pem' },
  })
  return privateKey
}

const METHODS = ['password', 'keyboard-interactive']

export async function startPasswordServer(options: PasswordOptions = {}): Promise<PasswordServer> {
  const { user = 'ada', password = 'lovelace', question, code = question && 'yes', banner, hostKey } = options
  const { programs = process.env.PATH } = options
  const attempts: string[] = []
  const forwarded: string[] = []
  const sockets = new Set<Socket>()
  const decide = (attempt: Attempt, given: string | undefined, isRight: boolean) => {
    attempts.push(given ?? '')
    if (isRight && attempt.username === user && given === password) attempt.accept()
    else attempt.reject(METHODS)
  }
  const hostKeys = [hostKey ?? newHostKey()]
  const ssh = new ssh2.Server({ hostKeys, ...(banner !== undefined && { banner }) }, (connection) => {
    connection.on('error', () => {})
    connection.on('authentication', (attempt: Attempt) => {
      if (attempt.method === 'password' && code === undefined) return decide(attempt, attempt.password, true)
      if (attempt.method !== 'keyboard-interactive') return attempt.reject(code ? METHODS.slice(1) : METHODS)
      const questions = ['Password: ', ...(code === undefined ? [] : [question ?? 'Verification code: '])]
      attempt.prompt(
        questions.map((prompt) => ({ prompt, echo: false })),
        (answers = []) => decide(attempt, answers[0], answers[1] === code),
      )
    })
    connection.on('tcpip', (accept: () => Channel, _: () => void, { destIP, destPort }: Destination) => {
      forwarded.push(`${destIP}:${destPort}`)
      forward(accept(), destPort)
    })
    connection.on('session', (accept: () => EventEmitter) => {
      options.beforeSession?.()
      const serveSession = options.serve ?? serve
      serveSession(accept(), programs)
    })
  })
  // Accept the sockets here, because those of ssh2's own server cannot be closed from outside
  const server = createServer({ noDelay: true }, (socket) => {
    sockets.add(socket)
    ssh.injectSocket(socket)
    socket.once('close', () => sockets.delete(socket))
  })
  // Port 0 could reuse an earlier server's port, for which known_hosts has another key
  const port = await freePort('tcp')
  await once(server.listen(port, '127.0.0.1'), 'listening')
  return {
    port,
    attempts,
    forwarded,
    drop: () => {
      for (const socket of sockets) socket.destroy()
    },
    hangUp: () => {
      for (const socket of sockets) socket.end()
    },
    left: async () => {
      // Not `once`, which rejects if the shell writes to a disconnected client
      await Promise.all([...sockets].map((socket) => new Promise((resolve) => socket.once('close', resolve))))
    },
    stop: async () => {
      for (const socket of sockets) socket.destroy()
      server.close()
      await once(server, 'close')
    },
  }
}

interface Destination {
  destIP: string
  destPort: number
}

function forward(channel: Channel, port: number): void {
  const socket = connect(port, '127.0.0.1')
  for (const each of [channel, socket]) each.on('error', () => {}).once('close', () => socket.destroy())
  socket.once('close', () => channel.end())
  channel.pipe(socket).pipe(channel)
}

function serve(session: EventEmitter, programs: string | undefined): void {
  for (const each of ['pty', 'env', 'window-change']) session.on(each, (accept?: () => void) => accept?.())
  session.on('exec', (accept: () => Channel, _: unknown, { command }: { command: string }) =>
    attach(accept(), spawn('sh', ['-c', command], { env: { PATH: programs }, detached: true })),
  )
  session.on('shell', (accept: () => Channel) => {
    const environment = { PATH: programs, TERM: 'dumb', PS1: 'ada@gate:~$ ' }
    attach(accept(), spawn('script', ['-qefc', 'bash --norc --noprofile', '/dev/null'], { env: environment }))
  })
}

/** Connects a channel to a program. */
export function attach(channel: Channel, shell: ChildProcessWithoutNullStreams): void {
  shell.stdin.on('error', () => {})
  channel.on('error', () => {})
  channel.pipe(shell.stdin)
  shell.stdout.pipe(channel, { end: false })
  shell.stderr.pipe(channel.stderr, { end: false })
  shell.once('close', (status) => {
    channel.exit(status ?? 1)
    channel.end()
  })
  channel.once('close', () => shell.kill())
}
