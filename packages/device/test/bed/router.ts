import { once } from 'node:events'
import { type AddressInfo, createServer, type Socket } from 'node:net'

const ROUTES = Array.from(
  { length: 400 },
  (_, at) => `ip route 10.${at >> 8}.${at & 255}.0 255.255.255.0 Null0`,
)
export const CONFIGURATION: string = ['hostname r1', ...ROUTES, 'end'].join('\n')

/** Return this promise from {@link Router.hook} to withhold the reply forever. */
export const NEVER: Promise<never> = new Promise(() => {})

/**
 * A mock router that records the lines that it has received and applied. With the driver `junos`, it has a
 * candidate configuration that all sessions share.
 */
export class Router {
  /** The lines that have arrived, even those that wait behind a withheld reply. */
  readonly lines: string[] = []
  readonly running: string[] = []
  readonly candidate: string[] = []
  saved: string[] | null = null
  configuration: string = CONFIGURATION
  /**
   * Called when a line has taken effect. If it returns a promise, the router awaits it before finishing the
   * reply.
   */
  hook: (line: string, socket: Socket) => unknown = () => {}
  readonly sessions: Set<Socket> = new Set()
  readonly #isJunos: boolean
  readonly #server = createServer({ noDelay: true }, (socket) => this.#serve(socket))

  constructor(driver: 'cisco-ios' | 'junos' = 'cisco-ios') {
    this.#isJunos = driver === 'junos'
  }

  get port(): number {
    return (this.#server.address() as AddressInfo).port
  }

  async start(): Promise<this> {
    await once(this.#server.listen(0, '127.0.0.1'), 'listening')
    return this
  }

  /** Calls `act` when the line `at` first arrives, and withholds the reply to that line. */
  interrupt(at: string, act: () => unknown): void {
    this.hook = (line) => {
      if (line !== at) return
      this.hook = () => {}
      act()
      return NEVER
    }
  }

  stop(): void {
    this.#server.close()
    for (const each of this.sessions) each.destroy()
  }

  #serve(socket: Socket): void {
    this.sessions.add(socket.on('error', () => {}).on('close', () => this.sessions.delete(socket)))
    const session = { isConfig: false }
    const write = (text: string) => socket.writable && socket.write(text.replaceAll('\n', '\r\n'))
    const answer = async (line: string) => {
      const text = this.#apply(line, session)
      // Send half of a long reply before calling the hook, so that a test can interrupt in mid-output
      const half = text.length > 1000 ? text.length >> 1 : 0
      write(`${line}\n${text.slice(0, half)}`)
      await this.hook(line, socket)
      write(text.slice(half) + this.#prompt(session.isConfig))
    }
    let [rest, replies] = ['', Promise.resolve()]
    socket.setEncoding('latin1').on('data', (text: string) => {
      const lines = (rest + text.replace(/[\0\n]/g, '')).split('\r')
      rest = lines.pop() ?? ''
      this.lines.push(...lines.filter((line) => line !== ''))
      for (const line of lines) replies = replies.then(() => answer(line))
    })
    write(`\n${this.#prompt(false)}`)
  }

  #prompt(isConfig: boolean): string {
    if (this.#isJunos) return isConfig ? '\n[edit]\nada@r1# ' : '\nada@r1> '
    return isConfig ? 'r1(config)#' : 'r1#'
  }

  /** Carries out a line, and returns its output. */
  #apply(line: string, session: { isConfig: boolean }): string {
    if (/^configure\b/.test(line)) session.isConfig = true
    if (/^(end|exit configuration-mode)$/.test(line)) session.isConfig = false
    if (session.isConfig && /^(set system )?ntp /.test(line))
      (this.#isJunos ? this.candidate : this.running).push(line)
    if (line === 'commit') this.running.push(...this.candidate)
    if (line === 'commit' || line === 'rollback 0') this.candidate.length = 0
    if (line === 'write memory') this.saved = [...this.running]
    const outputs: Record<string, string> = {
      commit: 'commit complete\n',
      'rollback 0': 'load complete\n',
      'write memory': '[OK]\n',
      'show running-config': `${this.configuration}\n`,
      'show mode': session.isConfig ? 'config\n' : 'exec\n',
    }
    return outputs[line] ?? ''
  }
}
