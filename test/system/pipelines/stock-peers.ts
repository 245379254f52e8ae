// Runs peers with an unpatched libzmq, in one process for each library. A process reads a line of JSON for each peer to
// start or stop, and prints the peer's id and the number of each message that it receives.

import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process'
import { once } from 'node:events'
import { createInterface } from 'node:readline'
import { fileURLToPath } from 'node:url'
import { findPython } from '../peers/program.ts'
import { type Behavior, type Job, type StockLibrary, slowPauseOf } from './plan.ts'

interface StockPeer {
  readonly address: string
  readonly behavior: Behavior
  readonly onMessage: (number: number) => void
}

export const python: string | null = findPython()

export class StockPeers {
  readonly #hosts = new Map<StockLibrary, ChildProcessWithoutNullStreams>()
  readonly #listeners = new Map<number, StockPeer['onMessage']>()
  #lastId = 0

  /** Returns a function that stops the peer. */
  start(job: Job, { address, behavior, onMessage }: StockPeer): () => void {
    const library = job.library === 'pyzmq' ? 'pyzmq' : 'zeromq.js'
    const { stdin } = this.#hosts.getOrInsertComputed(library, () => this.#spawn(library))
    const id = ++this.#lastId
    const order = {
      id,
      type: job.type === 'Push' ? 'Pull' : job.type,
      address,
      connects: job.binds,
      size: job.size,
      step: Math.ceil(job.count / job.peers.length / 10),
      pause: behavior === 'slow' ? slowPauseOf(job) : 0,
    }
    this.#listeners.set(id, onMessage)
    stdin.write(`${JSON.stringify(order)}\n`)
    return () => {
      this.#listeners.delete(id)
      stdin.write(`${JSON.stringify({ id })}\n`)
    }
  }

  #spawn(library: StockLibrary): ChildProcessWithoutNullStreams {
    const file = new URL(library === 'pyzmq' ? 'stock_peers.py' : 'stock-peers.mjs', import.meta.url)
    const host = spawn(library === 'pyzmq' ? String(python) : process.execPath, [fileURLToPath(file)])
    host.stderr.pipe(process.stderr, { end: false })
    createInterface(host.stdout).on('line', (line) => {
      const [id = 0, number = Number.NaN] = line.split(' ').map(Number)
      this.#listeners.get(id)?.(number)
    })
    return host
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const running = [...this.#hosts.values()].filter((host) => host.exitCode === null && !host.signalCode)
    await Promise.all(running.filter((host) => host.kill()).map((host) => once(host, 'close')))
  }
}
