import { execFileSync } from 'node:child_process'
import { randomInt } from 'node:crypto'

const ip = (...args: string[]): void => void execFileSync('ip', args, { stdio: 'pipe' })

/** The system takes a moment to see that a cable has two ends; before, there is no network for a beacon. */
function untilRunning(host: string): void {
  const end = Date.now() + 10_000
  const state = (): string => execFileSync('ip', ['-n', host, 'link', 'show', 'cable'], { encoding: 'utf8' })
  while (!state().includes('state UP'))
    if (Date.now() > end) throw new Error(`the cable of ${host} is not up`)
}

/** Two hosts and a cable between them, in network namespaces of their own. */
export class Network {
  /** Where the first host is reached. */
  readonly address = '10.213.0.1'
  readonly #name = `remote${process.pid}x${randomInt(1e6)}`

  /** Null where no namespaces can be made; fails for root where CI=true. */
  static make(): Network | null {
    const made = new Network()
    try {
      made.#make()
      return made
    } catch (error) {
      made.close()
      // There it can be done, and a test that is skipped would show nothing
      if (process.env.CI === 'true' && process.getuid?.() === 0) throw error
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
    this.mend()
    for (const host of [one, other]) untilRunning(host)
  }

  #host(which: 'a' | 'b'): string {
    return `${this.#name}${which}`
  }

  /** A command in front of one that runs on a host. */
  on(which: 'a' | 'b'): [file: string, ...args: string[]] {
    return ['ip', 'netns', 'exec', this.#host(which)]
  }

  /** Lets programs reach others on their own host. */
  enableLoopback(): void {
    for (const each of [this.#host('a'), this.#host('b')]) ip('-n', each, 'link', 'set', 'lo', 'up')
  }

  /** Nothing passes any more, and nobody is told. */
  cut(): void {
    ip('-n', this.#host('a'), 'link', 'set', 'cable', 'down')
  }

  mend(): void {
    ip('-n', this.#host('a'), 'link', 'set', 'cable', 'up')
  }

  close(): void {
    for (const each of [this.#host('a'), this.#host('b')]) {
      try {
        ip('netns', 'del', each)
      } catch {
        // It was not made
      }
    }
  }
}
