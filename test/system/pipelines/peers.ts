// The peers of one sender.

import { setTimeout as pause } from 'node:timers/promises'
import { type Certificate, type Context, curveServer, Dealer, Pair, Pull } from '../../../src/index.ts'
import { Forwarder, mapChunks } from '../../helpers/forwarder.ts'
import { portOf } from '../../helpers/port.ts'
import { type Behavior, heartbeatsOf, type Job, slowPauseOf } from './plan.ts'
import type { StockPeers } from './stock-peers.ts'

/** What all rounds share. */
export interface Stage {
  readonly context: Context
  /** A context of its own, because its authenticator would be asked about all CURVE clients. */
  readonly rejectingContext: Context
  readonly certificate: Certificate
  readonly stockPeers: StockPeers
}

/** Where a peer binds or connects, and the forwarder between it and the sender, if any. */
export interface Route {
  readonly address: string
  readonly forwarder: Forwarder | null
}

type Receiver = Pull | Pair | Dealer

/** Longer than the namespaces' 5 s, and than the 10 s after which exit leaves an inactive peer that has everything. */
const PAUSE_MS = 12_000
const QUICK_PAUSE_MS = 100
/** A forwarder's first connection stalls after this many bytes, so that it holds only a few messages at its reset. */
const BYTES_BEFORE_STALL = 16_384

/** Starts a forwarder to an address, and returns it with its own address. */
export async function forwardTo(address: string): Promise<Route> {
  const forwarder = new Forwarder(address)
  let bytes = 0
  const stall = (chunk: Buffer): Buffer | Promise<Buffer> => {
    const isStalled = bytes > BYTES_BEFORE_STALL
    bytes += chunk.length
    return isStalled ? new Promise(() => undefined) : chunk
  }
  forwarder.through = () => mapChunks(stall)
  const port = portOf(await forwarder.start())
  return { address: address.replace(/\d+$/, String(port)), forwarder }
}

export class Peers {
  readonly received: number[] = []
  readonly hasSent: PromiseWithResolvers<void> = Promise.withResolvers()
  readonly #resources = new DisposableStack()
  readonly #disposal = new AbortController()
  readonly #job: Job
  readonly #stage: Stage

  constructor(job: Job, stage: Stage) {
    this.#job = job
    this.#stage = stage
  }

  /** Reads until the disposal. */
  async run(index: number, behavior: Behavior, { address, forwarder }: Route): Promise<void> {
    const job = this.#job
    if (forwarder) this.#resources.defer(() => forwarder.close())
    if (job.library !== 'czmq') {
      const onMessage = (number: number): void => void this.received.push(number)
      this.#resources.defer(this.#stage.stockPeers.start(job, { address, behavior, onMessage }))
      return
    }

    if (job.isRejected) await this.hasSent.promise
    const socket = await this.#open(index, address)
    if (behavior !== 'fast') await this.hasSent.promise
    if (behavior === 'paused') await this.#pause(job.isQuick ? QUICK_PAUSE_MS : PAUSE_MS)
    if (behavior === 'leaving') socket.close()
    if (forwarder) {
      forwarder.through = () => undefined
      forwarder.reset()
    }

    await this.#read(socket, behavior)
    if (!this.#resources.disposed) await this.run(index, 'fast', { address, forwarder: null })
  }

  async #read(socket: Receiver, behavior: Behavior): Promise<void> {
    const job = this.#job
    const step = Math.ceil(job.count / job.peers.length / 10)
    if (socket.closed) return

    let read = 0
    for await (const [frame] of socket) {
      this.received.push(frame?.length === job.size ? Number(frame) : Number.NaN)
      this.#reply(socket)
      if (behavior === 'dying') socket.close()
      if (behavior === 'slow' && ++read % step === 0) await this.#pause(slowPauseOf(job))
    }
  }

  #reply(socket: Receiver): void {
    if (this.#job.replies && !(socket instanceof Pull)) socket.trySend('reply')
  }

  #pause(milliseconds: number): Promise<void> {
    return pause(milliseconds, undefined, { signal: this.#disposal.signal }).catch(() => undefined)
  }

  async #open(index: number, address: string): Promise<Receiver> {
    const { type, binds, security, isRejected } = this.#job
    const { context, rejectingContext, certificate } = this.#stage
    const socket = new { Push: Pull, Pair, Dealer, Router: Dealer }[type]({
      context: isRejected ? rejectingContext : context,
      linger: 0,
      receiveHighWaterMark: 1,
      receiveBufferSize: 65_536,
      ...heartbeatsOf(this.#job),
      ...(type === 'Router' && { routingId: `peer ${index}` }),
    })
    this.#resources.use(socket)
    if (isRejected) curveServer(socket, { certificate, allow: [] })
    else if (security) Object.assign(socket, { curveServer: true, curveSecretKey: certificate.secretKey })

    if (binds) socket.connect(address)
    // The round may end during the wait for the port
    else await socket.bind(address).catch((error) => socket.closed || Promise.reject(error))
    // A message that the sender leaves unread, even if this peer never gets to reply
    if (!socket.closed && !isRejected) this.#reply(socket)
    return socket
  }

  [Symbol.dispose](): void {
    this.#disposal.abort()
    this.#resources.dispose()
  }
}
