import { type ChildProcess, execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { temporaryFolder } from '../helpers/folder.ts'
import type { Host } from './network.ts'

/** The path of a C program that uses libczmq's `zbeacon`. It is compiled on first use. */

let program = ''

function compilePeer(): string {
  if (program) return program
  const folder = temporaryFolder()
  program = join(folder, 'peer')
  const source = join(import.meta.dirname, 'peer.c')
  execFileSync('cc', ['-Wall', '-Werror', source, '-o', program, '-lczmq', '-lzmq'], { stdio: 'inherit' })
  return program
}

/** A beacon in C, running on a host. */
export class Peer {
  readonly #child: ChildProcess
  readonly #lines: AsyncIterator<string>

  /** Announces `data`, unless it is empty, and listens for beacons that start with `filter`. */
  constructor(host: Host, port: number, data: string, filter: string) {
    const args = ['netns', 'exec', host.name, compilePeer(), String(port), data, filter]
    const child = spawn('ip', args, { stdio: ['pipe', 'pipe', 'inherit'] })
    this.#child = child
    this.#lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]()
  }

  /**
   * Returns its next line: first its address, and then the sender's address and hexadecimal data of each
   * beacon.
   */
  async waitForLine(): Promise<string> {
    const { value, done } = await this.#lines.next()
    if (done) throw new Error('the peer has ended')
    return value
  }

  async end(): Promise<void> {
    if (this.#child.exitCode !== null) return
    const ended = once(this.#child, 'exit')
    this.#child.stdin?.end()
    await ended
  }
}
