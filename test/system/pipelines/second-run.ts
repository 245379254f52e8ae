// Runs a case of second-run.long.test.ts: the same pipeline twice, at the same addresses, as cron would.

import { setTimeout as delay } from 'node:timers/promises'
import { Context, Pull, Push, type Socket } from '../../../src/index.ts'
import { until } from '../../helpers/until.ts'
import type { ReceiverPlan } from './ends-plan.ts'
import { createAddress, read, settle } from './ends-run.ts'

export interface TwoRunsPlan {
  /** Whether the first run's sink has yet to read its messages, or its middle stage waits for a sink that never came. */
  readonly firstRun: 'busy' | 'waiting'
  readonly transport: 'tcp' | 'ipc' | 'ws'
  /** Which side of a busy run binds. */
  readonly binder: 'source' | 'sink'
  readonly way: ReceiverPlan['way']
  /** The number of messages in each run. */
  readonly counts: readonly [number, number]
  /** How long the first run stays busy or waiting, in milliseconds. */
  readonly overlap: number
  /** The delays of the second run's stages, in milliseconds. */
  readonly delays: Readonly<Record<'source' | 'middle' | 'sink', number>>
}

/** The outcome of a stage is `ended`, `stopped` by the supervisor, or the code of its error. */
export interface RunOutcome {
  source: string
  sink: string
  /** Each message has the index of its run, and its number. */
  received: number[][]
}

/** How long the second run's middle stage waits for each of its peers. */
const STAGE_TIMEOUT_MS = 3000

export class TwoRuns {
  readonly #plan: TwoRunsPlan
  readonly #context = new Context()
  readonly #sockets: Socket[] = []

  constructor(plan: TwoRunsPlan) {
    this.#plan = plan
  }

  run(): Promise<RunOutcome[]> {
    return this.#plan.firstRun === 'busy' ? this.#runBesideBusySink() : this.#runBesideWaitingStage()
  }

  [Symbol.dispose](): void {
    this.#closeSockets()
    this.#context.close()
  }

  async #runBesideBusySink(): Promise<RunOutcome[]> {
    const { transport, binder, overlap, delays } = this.#plan
    const address = await createAddress(transport)
    const attach = (role: TwoRunsPlan['binder']) => async (socket: Socket) =>
      role === binder ? bindWhenFree(socket, address) : socket.connect(address)

    const work = Promise.withResolvers<void>()
    const firstSink = this.#runSink(attach('sink'), work.promise)
    const firstSource = await settle(this.#runSource(0, attach('source')))

    const secondSource = settle(delay(delays.source).then(() => this.#runSource(1, attach('source'))))
    // Over ipc://, a second bind would take the path from the first sink
    const mayStart = binder === 'sink' ? firstSink : undefined
    const secondSink = Promise.all([mayStart, delay(delays.sink)]).then(() => this.#runSink(attach('sink')))
    await delay(overlap)
    work.resolve()

    return [
      { source: firstSource, ...(await firstSink) },
      { source: await secondSource, ...(await secondSink) },
    ]
  }

  async #runBesideWaitingStage(): Promise<RunOutcome[]> {
    const { transport, overlap, delays } = this.#plan
    const input = await createAddress(transport)
    const output = await createAddress(transport)
    const bindTo = (address: string) => async (socket: Socket) => void socket.bindSync(address)

    const firstSource = settle(this.#runSource(0, bindTo(input)))
    const firstMiddle = settle(this.#runMiddle(input, output, overlap))

    const sourceStart = delay(delays.source)
    let isStopped = false
    const secondSource = settle(sourceStart.then(() => this.#runSource(1, bindTo(input)))).then((outcome) =>
      isStopped && outcome !== 'hangs' ? 'stopped' : outcome,
    )
    const secondMiddle = settle(
      delay(delays.middle).then(() => this.#runMiddle(input, output, STAGE_TIMEOUT_MS)),
    )
    // Runs have no names, so a sink that comes within the old stage's timeout would count that stage as its sender
    const secondSink = Promise.all([firstMiddle, delay(delays.sink)]).then(() =>
      this.#runSink(bindTo(output)),
    )

    // Like a supervisor, this stops the stages that have no partner left. It can only stop a source that has started
    await Promise.all([firstMiddle, secondMiddle, sourceStart])
    await Promise.race([secondSink, delay(STAGE_TIMEOUT_MS)])
    isStopped = true
    this.#closeSockets()
    return [
      { source: await firstSource, sink: 'never started', received: [] },
      { source: await secondSource, ...(await secondSink) },
    ]
  }

  async #runSource(run: 0 | 1, attach: (socket: Socket) => Promise<void>): Promise<void> {
    using push = this.#track(new Push({ context: this.#context }))
    await attach(push)
    await push.sendMany(Array.from({ length: this.#plan.counts[run] }, (_, number) => `[${run},${number}]`))
    await push.end()
  }

  /** The recipe of docs/guide/pipelines.md. */
  async #runMiddle(input: string, output: string, timeout: number): Promise<void> {
    using lines = this.#track(
      new Pull({ context: this.#context, senders: 1, receiveTimeout: STAGE_TIMEOUT_MS }),
    )
    using results = this.#track(
      new Push({ context: this.#context, linger: 0, sendTimeout: STAGE_TIMEOUT_MS }),
    )
    results.connect(output)
    await results.waitForPeers(1, { timeout })
    lines.connect(input)
    for await (const message of lines) await results.send(message)
    await results.end({ timeout: STAGE_TIMEOUT_MS })
  }

  async #runSink(
    attach: (socket: Socket) => Promise<void>,
    work?: Promise<void>,
  ): Promise<Omit<RunOutcome, 'source'>> {
    const received: number[][] = []
    const receive = async (): Promise<void> => {
      using pull = this.#track(new Pull({ context: this.#context, senders: 1 }))
      await attach(pull)
      await work
      await read(pull, this.#plan.way, (json) => received.push(JSON.parse(json)))
    }
    return { sink: await settle(receive()), received }
  }

  #track<S extends Socket>(socket: S): S {
    this.#sockets.push(socket)
    return socket
  }

  #closeSockets(): void {
    for (const each of this.#sockets.filter(({ closed }) => !closed))
      Object.assign(each, { linger: 0 }).close()
  }
}

/** A closed socket gives up its address a moment later, whereas a process has done so when it exits. */
async function bindWhenFree(socket: Socket, address: string): Promise<void> {
  await until(() => {
    try {
      socket.bindSync(address)
      return true
    } catch (error) {
      if ((error as { code?: string }).code !== 'EADDRINUSE') throw error
      return false
    }
  })
}
