// Runs a case of ends.long.test.ts. Each sender is linked to each receiver, and they start in any order.

import { randomUUID } from 'node:crypto'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import {
  Certificate,
  Context,
  curveClient,
  curveServer,
  Pull,
  Push,
  poll,
  type Socket,
  toReadable,
} from '../../../src/index.ts'
import { runCode } from '../../helpers/child.ts'
import { temporaryFolder } from '../../helpers/folder.ts'
import { Forwarder } from '../../helpers/forwarder.ts'
import { freePort } from '../../helpers/port.ts'
import { until } from '../../helpers/until.ts'
import type { EndsPlan, ReceiverPlan, SenderPlan } from './ends-plan.ts'

/** A sender's index, and the message's number. A sender with a fault first sends negative numbers. */
export type Received = [sender: number, number: number]

/** `ended`, or the code of an error, for each loop and sender. */
export interface EndsOutcome {
  loops: string[]
  ends: string[]
  received: Received[][]
}

type Role = EndsPlan['binder']
interface Link extends Record<Role, number> {
  address: string
  forwarder: Forwarder | null
}

const DEADLINE_MS = 120_000
const [server, client] = [Certificate.generate(), Certificate.generate()]
let folder: string | undefined

export class EndsRun {
  readonly #plan: EndsPlan
  readonly #context = new Context()
  readonly #stop = new AbortController()
  readonly #sockets: Socket[] = []
  readonly #addresses: string[] = []
  readonly #links: Link[] = []
  readonly #received: Received[][]

  constructor(plan: EndsPlan) {
    this.#plan = plan
    this.#received = plan.receivers.map(() => [])
  }

  async run(): Promise<EndsOutcome> {
    const { senders, receivers } = this.#plan
    await this.#createLinks()
    const sending = Promise.all(senders.map((each, index) => settle(this.#send(each, index))))
    const receiving = receivers.map((each, index) => settle(this.#receive(each, index)))
    // `drain` passes no failure upstream, and a sender may wait for a receiver that has failed before it came
    for (const each of receiving)
      void each.then((outcome) => (outcome === 'ended' ? undefined : this.#stopSenders()))
    const loops = await Promise.all(receiving)
    if (senders.some(({ fate }) => fate !== 'end')) this.#stop.abort()
    return { loops, ends: await sending, received: this.#received }
  }

  /** Like a supervisor, it stops the senders once no other receiver is waiting for their connection. */
  async #stopSenders(): Promise<void> {
    const pulls = (): Socket[] => this.#sockets.filter((each) => each instanceof Pull)
    const { receivers } = this.#plan
    await until(() => pulls().length === receivers.length)
    this.#stop.abort()
    for (const each of pulls()) each.close()
  }

  [Symbol.dispose](): void {
    this.#stop.abort()
    for (const each of this.#sockets.filter(({ closed }) => !closed))
      Object.assign(each, { linger: 0 }).close()
    for (const { forwarder } of this.#links) forwarder?.close()
    this.#context.close()
  }

  async #createLinks(): Promise<void> {
    const { transport, binder, senders, receivers } = this.#plan
    for (const _ of binder === 'sender' ? senders : receivers)
      this.#addresses.push(await createAddress(transport))
    for (const [sender, { fate }] of senders.entries())
      for (const receiver of receivers.keys()) {
        const bound = this.#addresses[{ sender, receiver }[binder]] ?? ''
        const forwarder = fate.includes('cut') ? new Forwarder(bound) : null
        const address = (await forwarder?.start())?.replace('tcp', transport) ?? bound
        this.#links.push({ sender, receiver, address, forwarder })
      }
  }

  #linksOf(role: Role, index: number): Link[] {
    return this.#links.filter((each) => each[role] === index)
  }

  async #attach(socket: Socket, role: Role, index: number): Promise<void> {
    const { isSecure, binder } = this.#plan
    this.#sockets.push(socket)
    if (role === binder) {
      if (isSecure) curveServer(socket, { certificate: server, allow: [client.publicKey] })
      socket.bindSync(this.#addresses[index] ?? '')
      return
    }
    if (isSecure) curveClient(socket, { serverKey: server.publicKey, certificate: client })
    for (const { address } of this.#linksOf(role, index)) socket.connect(address)
  }

  /** No receiver can know of a sender that fails before its handshake, so a fault waits for a greeting to arrive. */
  async #awaitGreetings(index: number): Promise<void> {
    const { signal } = this.#stop
    await until(() => signal.aborted || this.#received.every((list) => list.some(([from]) => from === index)))
    signal.throwIfAborted()
  }

  async #send(plan: SenderPlan, index: number): Promise<void> {
    const { count, padding, fate, faultAt, options } = plan
    const { binder, receivers } = this.#plan
    const { signal } = this.#stop
    await delay(plan.delay, undefined, { signal })
    if (fate === 'kill') return this.#sendUntilKilled(plan, index)

    using push = new Push({ context: this.#context, linger: 2000, ...options })
    await this.#attach(push, 'sender', index)
    if (fate !== 'end' || (binder === 'sender' && receivers.length > 1))
      await push.waitForPeers(receivers.length, { signal })
    if (fate !== 'end') {
      for (const _ of receivers) await push.sendJson([index, -1], { signal })
      await this.#awaitGreetings(index)
    }

    const sendRange = async (start: number, end: number): Promise<void> => {
      for (let number = start; number < end; number++)
        await push.sendJson([index, number, 'x'.repeat(padding)], { signal })
    }
    const forwarders = this.#linksOf('sender', index).flatMap(({ forwarder }) => forwarder ?? [])
    const cut = (): void => forwarders.forEach((each) => void each.reset())

    await sendRange(0, faultAt)
    if (fate === 'drop') push.linger = 0
    if (fate === 'drop' || fate === 'close') throw Object.assign(new Error(fate), { code: fate })
    if (fate === 'cut') cut()
    if (fate === 'silent cut') {
      for (const each of forwarders) each.silence()
      setTimeout(cut, 20)
    }
    await sendRange(faultAt, count)
    if (fate === 'cut during end') setTimeout(cut, faultAt % 4)
    await push.end({ signal })
  }

  async #sendUntilKilled({ faultAt }: SenderPlan, index: number): Promise<void> {
    const { binder, receivers } = this.#plan
    const addresses = this.#linksOf('sender', index).map(({ address }) => address)
    const code = `import { Push } from '$src/index.ts'
      const push = new Push()
      for (const address of new Set(${JSON.stringify(addresses)})) push.${binder === 'sender' ? 'bindSync' : 'connect'}(address)
      await push.waitForPeers(${receivers.length})
      for (let left = ${receivers.length}; left > 0; left--) await push.sendJson([${index}, -1])
      for (let number = 0; number < ${faultAt}; number++) await push.sendJson([${index}, number])
      setInterval(() => push, 1000)`
    const greeted = settle(this.#awaitGreetings(index))
    await runCode(code, { onStart: (child) => void greeted.then(() => child.kill('SIGKILL')) })
    throw Object.assign(new Error('killed'), { code: 'kill' })
  }

  async #receive({ readingDelay, way, options, ...plan }: ReceiverPlan, index: number): Promise<void> {
    const { drains, senders } = this.#plan
    await delay(plan.delay)
    using pull = new Pull({ context: this.#context, senders: drains ? 0 : senders.length, ...options })
    await this.#attach(pull, 'receiver', index)
    await delay(readingDelay)
    // Only the loop's own error counts
    if (drains) void settle(pull.waitForPeers(senders.length).then(() => pull.drain()))

    await read(pull, way, (json) => this.#received[index]?.push(JSON.parse(json).slice(0, 2)))
    // The supervisor's close ends the loop of a receiver that drains
    if (drains && this.#stop.signal.aborted) await pull.drain()
  }
}

export async function read(
  pull: Pull,
  way: ReceiverPlan['way'],
  take: (json: string) => void,
): Promise<void> {
  const takeAll = (batch: Buffer[][]): void => batch.forEach((each) => void take(String(each)))
  if (way === 'consume') await pull.consume(takeAll)
  if (way === 'json') for await (const { value } of pull.json()) take(JSON.stringify(value))
  if (way === 'batches') for await (const batch of pull.batches()) takeAll(batch)
  if (way === 'loop') for await (const message of pull) take(String(message))
  if (way === 'stream') for await (const message of toReadable(pull)) take(String(message))
  if (way === 'poll') for await (const _ of poll([pull])) take(String(pull.tryReceive()))
}

export async function createAddress(transport: EndsPlan['transport']): Promise<string> {
  if (transport === 'inproc') return `inproc://${randomUUID()}`
  if (transport !== 'ipc') return `${transport}://127.0.0.1:${await freePort('tcp')}`
  folder ??= temporaryFolder()
  return `ipc://${join(folder, randomUUID().slice(0, 8))}`
}

export function settle(work: Promise<void>): Promise<string> {
  const outcome = work.then(
    () => 'ended',
    (error) => String(error.code ?? error),
  )
  return Promise.race([outcome, delay(DEADLINE_MS, 'hangs', { ref: false })])
}
