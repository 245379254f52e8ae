// An ssh server that calls a hook before each step of a transfer, so that a test can act between any two steps.
// OpenSSH's own sftp-server and scp do the work.

import { spawn } from 'node:child_process'
import { type EventEmitter, once } from 'node:events'
import { existsSync } from 'node:fs'
import type { Readable } from 'node:stream'
import type { Channel } from 'ssh2'
import { attach, startPasswordServer } from './passwords.ts'
import { hasProgram } from './programs.ts'

const SFTP_SERVER = '/usr/lib/openssh/sftp-server'
const SFTP_INIT = 1
const SFTP_STEPS: Readonly<Record<number, Step>> = { 3: 'open', 6: 'data' }
/** The messages of SCP that are not a file's data are shorter than this. */
const MAX_SCP_LINE_BYTES = 100

export const HAS_STEPPING_SERVER: boolean = existsSync(SFTP_SERVER) && ['scp', 'script'].every(hasProgram)

/** `open` opens a file by SFTP, and `data` is a part of an uploaded file. */
type Step = 'open' | 'data' | 'command' | 'other'

export interface SteppingServer {
  readonly url: string
  /** Called before each SFTP request, input of scp, and command. */
  beforeStep: (step: Step) => void
  /** Ends all connections. The current step is not run. */
  cut(): void
  /** Resolves when all SFTP requests have been handled, and all commands have exited. */
  settle(): Promise<unknown>
  stop(): Promise<void>
}

export async function startSteppingServer(home: string): Promise<SteppingServer> {
  const env = { PATH: process.env.PATH, HOME: home, HISTFILE: '', TERM: 'dumb' }
  const sftp = startSftpServer()
  const commands = new Set<Promise<unknown>>()
  let [turn, cuts] = [Promise.resolve(), 0]
  const serve = (session: EventEmitter) => {
    const cutsBefore = cuts
    const step = (kind: Step): boolean => {
      if (cuts === cutsBefore) stepping.beforeStep(kind)
      return cuts === cutsBefore
    }
    session.on('pty', (accept?: () => void) => accept?.())
    session.on('shell', (accept: () => Channel) => {
      const channel = accept().on('data', (data: Buffer) => data.includes('sha256sum') && step('command'))
      attach(channel, spawn('script', ['-qfc', 'stty cols 500; exec bash --norc', '/dev/null'], { env }))
    })
    session.on('exec', (accept: () => Channel, _: unknown, { command }: { command: string }) => {
      if (!step('command')) return
      const [channel, isScp] = [accept(), command.startsWith('scp ')]
      const child = spawn('sh', ['-c', isScp ? `exec ${command}` : command], { env, detached: true })
      if (isScp)
        channel.on('data', (data: Buffer) => step(data.length > MAX_SCP_LINE_BYTES ? 'data' : 'other'))
      attach(channel, child)
      const exit: Promise<unknown> = once(child, 'exit').then(() => commands.delete(exit))
      commands.add(exit)
    })
    session.on('subsystem', (accept: () => Channel) => {
      const channel = accept().on('error', () => {})
      channel.on('end', () => void turn.then(() => channel.end()))
      onPackets(channel, (packet) => {
        turn = turn.then(async () => {
          if (step(SFTP_STEPS[packet.readUInt8(4)] ?? 'other')) channel.write(await sftp.ask(packet))
        })
      })
    })
  }
  const server = await startPasswordServer({ serve })
  const stepping: SteppingServer = {
    url: `ssh://ada:lovelace@127.0.0.1:${server.port}/linux`,
    beforeStep: () => {},
    cut: () => {
      cuts++
      server.drop()
    },
    settle: () => Promise.all([turn, ...commands]),
    stop: () => server.stop().then(sftp.stop),
  }
  return stepping
}

/** Starts one server for all channels, which is faster than starting hundreds. It takes one request at a time. */
function startSftpServer(): { ask(packet: Buffer): Promise<Buffer>; stop(): Promise<void> } {
  const child = spawn(SFTP_SERVER)
  let greeting: Promise<Buffer> | undefined
  onPackets(child.stdout, (packet) => child.emit('reply', packet))
  const send = async (packet: Buffer): Promise<Buffer> => {
    child.stdin.write(packet)
    return (await once(child, 'reply'))[0]
  }
  return {
    ask: (packet) => {
      if (packet[4] !== SFTP_INIT) return send(packet)
      greeting ??= send(packet)
      return greeting
    },
    stop: async () => {
      child.kill()
      await once(child, 'close')
    },
  }
}

function onPackets(stream: Readable, use: (packet: Buffer) => void): void {
  let rest = Buffer.alloc(0)
  stream.on('data', (data: Buffer) => {
    rest = Buffer.concat([rest, data])
    while (rest.length >= 4 && rest.length >= 4 + rest.readUInt32BE()) {
      const packet = rest.subarray(0, 4 + rest.readUInt32BE())
      rest = rest.subarray(packet.length)
      use(packet)
    }
  })
}
