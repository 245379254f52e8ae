import { once } from 'node:events'
import { type AddressInfo, createServer } from 'node:net'
import { join } from 'node:path'
import type { Duplex } from 'node:stream'
import type { Channel } from 'ssh2'
import { type Device, device, type Place } from '../../src/index.ts'
import { testFolder } from './folder.ts'
import { startPasswordServer } from './passwords.ts'
import { type Console, type Script, serveScript } from './scripted.ts'

export interface Platform {
  readonly driver: string
  readonly hasCandidate: boolean
  /** The prompt outside the configuration. */
  readonly prompt: string
  configPrompt(blocks: readonly string[]): string
}

export const IOS: Platform = {
  driver: 'cisco-ios',
  hasCandidate: false,
  prompt: 'r1#',
  configPrompt: (blocks) =>
    blocks.at(-1) === 'block unknown' ? 'r1/unknown>' : `r1(config${'-sub'.repeat(blocks.length)})#`,
}
export const IOS_XR: Platform = { ...IOS, driver: 'cisco-xr', hasCandidate: true }
export const JUNOS: Platform = {
  driver: 'junos',
  hasCandidate: true,
  prompt: '\nada@r1> ',
  configPrompt: (blocks) => `\n[${['edit', ...blocks].join(' ')}]\nada@r1# `,
}
export const VRP: Platform = {
  driver: 'huawei-vrp',
  hasCandidate: false,
  prompt: '<r1>',
  configPrompt: (blocks) => `[r1${'-sub'.repeat(blocks.length)}]`,
}

/** When a session can end: at a line's arrival, after the line has taken effect, or after the next prompt. */
export const MOMENTS = ['arrival', 'effect', 'prompt'] as const
export type Moment = (typeof MOMENTS)[number]
/** A reset is a telnet connection that ends with RST. The other ways end the session properly. */
export type Way = 'telnet' | 'reset' | 'openssh' | 'ssh2'

const OUTPUTS: Record<string, string> = { 'write memory': '[OK]\n', 'show clock': 'noon\n' }

interface Session {
  /** The open blocks, or null outside the configuration. */
  blocks: string[] | null
  readonly candidate: string[]
}

/**
 * A mock router whose session can end at any line. `block NAME` opens a block, `exit` or `quit` leaves it, and
 * `add VALUE` is a setting. A candidate is lost with its session.
 */
export class BlockRouter {
  /** The lines that have arrived. */
  readonly lines: string[] = []
  /** The settings in effect, each after its blocks: `block a: add 1`. */
  readonly running: string[] = []
  /** Returns whether the session ends now. It is replaced once it has returned true. */
  endsAt: (line: string, moment: Moment) => boolean = () => false
  readonly #platform: Platform

  constructor(platform: Platform) {
    this.#platform = platform
  }

  /** Runs `work` with a device that has logged in to this router. */
  async use<T>(way: Way, work: (host: Device) => Promise<T>): Promise<T> {
    const server = await (way === 'telnet' || way === 'reset' ? this.#serveTelnet(way) : this.#serveSsh(way))
    const limits = { timeout: 60_000, connectTimeout: 60_000 }
    const host = device({ ...server.place, driver: this.#platform.driver }, limits)
    try {
      await host.open()
      this.lines.length = 0
      return await work(host)
    } finally {
      await host.close()
      await server.stop()
    }
  }

  async #serveTelnet(way: 'telnet' | 'reset'): Promise<{ place: Place; stop(): unknown }> {
    const server = createServer({ noDelay: true }, (socket) =>
      this.#serve(socket, () => (way === 'reset' ? socket.resetAndDestroy() : socket.end())),
    )
    await once(server.listen(0, '127.0.0.1'), 'listening')
    const { port } = server.address() as AddressInfo
    return { place: { url: `telnet://127.0.0.1:${port}` }, stop: () => server.close() }
  }

  async #serveSsh(transport: 'openssh' | 'ssh2'): Promise<{ place: Place; stop(): unknown }> {
    const { path, remove } = testFolder()
    const serveShell = (channel: Channel) =>
      this.#serve(channel, () => {
        channel.exit(0)
        channel.end()
      })
    const server = await startPasswordServer({
      serve: (session) =>
        session
          .on('pty', (accept?: () => void) => accept?.())
          .on('shell', (accept: () => Channel) => serveShell(accept())),
    })
    const files = { knownHosts: join(path, 'known_hosts'), identity: join(path, 'none') }
    const place = { url: `ssh://ada:lovelace@127.0.0.1:${server.port}`, transport, ...files }
    return { place, stop: () => server.stop().finally(remove) }
  }

  #serve(stream: Duplex, end: () => void): void {
    const session: Session = { blocks: null, candidate: [] }
    let isOpen = true
    const passes = (line: string, moment: Moment): boolean => {
      if (!isOpen || !this.endsAt(line, moment)) return isOpen
      this.endsAt = () => false
      isOpen = false
      end()
      return false
    }
    const reply = (line: string, { write }: Console): null => {
      if (isOpen) this.lines.push(line)
      if (!passes(line, 'arrival')) return null
      write(`${line}\n${this.#apply(line.trim(), session)}`)
      if (!passes(line, 'effect')) return null
      write(session.blocks === null ? this.#platform.prompt : this.#platform.configPrompt(session.blocks))
      passes(line, 'prompt')
      return null
    }
    const script: Script = { prompt: this.#platform.prompt, echo: () => {}, reply }
    stream.on('error', () => {})
    serveScript(stream, script).catch(() => stream.destroy())
  }

  /** Carries out a line, and returns its output. */
  #apply(line: string, session: Session): string {
    const { blocks, candidate } = session
    if (/^(configure|system-view)\b/.test(line)) session.blocks = []
    else if (/^(end|abort|return|exit configuration-mode)$/.test(line)) session.blocks = null
    else if (/^(exit|quit)$/.test(line) && blocks?.pop() === undefined) session.blocks = null
    else if (line.startsWith('block ')) blocks?.push(line)
    else if (line.startsWith('add '))
      (this.#platform.hasCandidate ? candidate : this.running).push(
        [...(blocks ?? ['exec']), line].join(': '),
      )
    else if (line.startsWith('commit')) this.running.push(...candidate.splice(0))
    return line.startsWith('commit') && this.#platform === JUNOS ? 'commit complete\n' : (OUTPUTS[line] ?? '')
  }
}
