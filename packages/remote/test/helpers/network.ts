import { execFileSync } from 'node:child_process'
import { randomInt } from 'node:crypto'
import { areProgramsRequired } from '../../../../test/helpers/describe-with.ts'

const ip = (...args: string[]): void => void execFileSync('ip', args, { stdio: 'pipe' })

/** Waits until the link is up, which takes the kernel a moment. Until then, a beacon finds no network. */
function waitUntilRunning(host: string): void {
  const end = Date.now() + 60_000
  const state = (): string => execFileSync('ip', ['-n', host, 'link', 'show', 'cable'], { encoding: 'utf8' })
  while (!state().includes('state UP'))
    if (Date.now() > end) throw new Error(`the cable of ${host} is not up`)
}

/** Two hosts in separate network namespaces, connected by a virtual link. */
export class Network {
  /** The IP address of the first host. */
  readonly address = '10.213.0.1'
  readonly #name = `remote${process.pid}x${randomInt(1e6)}`

  /**
   * Creates the network, or returns null if namespaces are unavailable. As root with CI=true, throws instead.
   */
  static make(): Network | null {
    const made = new Network()
    try {
      made.#make()
      return made
    } catch (error) {
      made.close()
      // Root in CI can create namespaces, so a skipped test would hide a failure
      if (areProgramsRequired && process.getuid?.() === 0) throw error
      return null
    }
  }

  #make(): void {
    const [one, other] = [this.#host('a'), this.#host('b')]
    ip('netns', 'add', one)
    ip('netns', 'add', other)
    ip('-n', one, 'link', 'add', 'cable', 'type', 'veth', 'peer', 'name', 'cable', 'netns', other)
    ip('-n', one, 'addr', 'add', `${this.address}/24`, 'dev', 'cable')
    ip('-n', other, 'addr', 'add', '10.213.0.2/24', 'dev', 'cable')
    ip('-n', other, 'link', 'set', 'cable', 'up')
    this.reconnect()
    for (const host of [one, other]) waitUntilRunning(host)
  }

  #host(which: 'a' | 'b'): string {
    return `${this.#name}${which}`
  }

  /** Returns the command prefix that runs a program on a host. */
  on(which: 'a' | 'b'): [file: string, ...args: string[]] {
    return ['ip', 'netns', 'exec', this.#host(which)]
  }

  /** Lets programs connect to other programs on the same host. */
  enableLoopback(): void {
    for (const each of [this.#host('a'), this.#host('b')]) ip('-n', each, 'link', 'set', 'lo', 'up')
  }

  /** Takes the link down, without resetting any connection. */
  disconnect(): void {
    ip('-n', this.#host('a'), 'link', 'set', 'cable', 'down')
  }

  reconnect(): void {
    ip('-n', this.#host('a'), 'link', 'set', 'cable', 'up')
  }

  close(): void {
    for (const each of [this.#host('a'), this.#host('b')]) {
      try {
        ip('netns', 'del', each)
      } catch {
        // The namespace was never created
      }
    }
  }
}
