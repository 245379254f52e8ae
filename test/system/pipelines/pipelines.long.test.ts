// Random pipelines: whenever no peer has died, the sender succeeds, and every message has arrived.
// `SEED=7 CASES=60 npm test -- FILE` tries others.

import assert from 'node:assert/strict'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { Context, curveKeyPair, Dealer, Pair, Pull } from '../../../src/index.ts'
import { type Outcome, runChild } from '../../helpers/child.ts'
import { temporaryFolder } from '../../helpers/folder.ts'
import { isLinux } from '../../helpers/linux.ts'
import { describePatched } from '../../helpers/patched.ts'
import { freePort } from '../../helpers/port.ts'
import { Random, SEED } from '../../helpers/random.ts'
import { itConcurrently } from '../../helpers/together.ts'
import { until } from '../../helpers/until.ts'
import { type Behavior, drawPlan, heartbeatsOf, type Job, type Plan } from './plan.ts'

const CASE_COUNT = Number(process.env.CASES ?? 20)
/** Longer than the namespaces' 5 s, and than the 10 s after which exit leaves a publisher's inactive peer. */
const PAUSE_MS = 12_000
const SLOW_READING_MS = 3000
const DEADLINE_MS = 240_000

const [service, ada] = [curveKeyPair(), curveKeyPair()]

async function createAddress({ transport }: Plan): Promise<string> {
  if (transport === 'ipc') return `ipc://${join(temporaryFolder(), 'socket')}`
  return `${transport === 'ws' ? 'ws' : 'tcp'}://127.0.0.1:${await freePort('tcp')}`
}

async function createJob(plan: Plan): Promise<Job> {
  const addresses = await Promise.all((plan.binds ? [plan] : plan.peers).map(() => createAddress(plan)))
  const keys = {
    curveServerKey: service.publicKey,
    curvePublicKey: ada.publicKey,
    curveSecretKey: ada.secretKey,
  }
  return { ...plan, addresses, security: plan.transport === 'CURVE' ? keys : null }
}

/** The peers of one sender, in this process. */
class Peers {
  readonly received: number[] = []
  readonly hasSent: PromiseWithResolvers<void> = Promise.withResolvers()
  readonly #context = new Context({ blocky: false })
  readonly #disposal = new AbortController()
  readonly #job: Job

  constructor(job: Job) {
    this.#job = job
  }

  /** Reads until the context is closed. */
  async run(behavior: Behavior, address: string): Promise<void> {
    const { count, peers } = this.#job
    const socket = await this.#open(address)
    if (behavior !== 'fast') await this.hasSent.promise
    if (behavior === 'paused') await this.#pause(PAUSE_MS)

    const step = Math.ceil(count / peers.length / 10)
    let read = 0
    for await (const [frame] of socket) {
      this.received.push(frame?.length === this.#job.size ? Number(frame) : Number.NaN)
      if (behavior === 'dying') socket.close()
      if (behavior === 'slow' && ++read % step === 0) await this.#pause(SLOW_READING_MS / 10)
    }
    if (behavior === 'dying' && !this.#context.closed) await this.run('fast', address)
  }

  #pause(milliseconds: number): Promise<void> {
    return pause(milliseconds, undefined, { signal: this.#disposal.signal })
  }

  async #open(address: string): Promise<Pull | Pair | Dealer> {
    const { type, binds, security } = this.#job
    const socket = new { Push: Pull, Pair, Dealer }[type]({
      context: this.#context,
      receiveHighWaterMark: 1,
      receiveBufferSize: 65_536,
      ...heartbeatsOf(this.#job),
      ...(security && { curveServer: true, curveSecretKey: service.secretKey }),
    })
    if (binds) socket.connect(address)
    else await socket.bind(address)
    return socket
  }

  [Symbol.dispose](): void {
    this.#disposal.abort()
    this.#context.close()
  }
}

function hasSucceeded({ ending }: Plan, { code, stdout }: Outcome): boolean {
  return ending === 'end' ? stdout === 'sent\nresolved\n' : code === 0
}

function assertReportsLoss({ ending }: Plan, outcome: Outcome): void {
  if (ending === 'end') assert.equal(outcome.stdout, 'sent\nECONNRESET\n', outcome.stderr)
  else assert.ok(outcome.code === 1 && outcome.stderr.includes('fails the process'), JSON.stringify(outcome))
}

async function check(plan: Plan): Promise<void> {
  const job = await createJob(plan)
  using peers = new Peers(job)
  const failures: unknown[] = []
  for (const [index, behavior] of plan.peers.entries())
    peers.run(behavior, job.addresses[plan.binds ? 0 : index] ?? '').catch((error) => failures.push(error))

  const outcome = await runChild('test/system/pipelines/sender.ts', {
    args: [JSON.stringify(job)],
    deadline: DEADLINE_MS,
    onOutput: () => peers.hasSent.resolve(),
  })
  assert.deepEqual(failures, [])

  const { received } = peers
  if (!plan.peers.includes('dying')) {
    assert.ok(hasSucceeded(plan, outcome), JSON.stringify(outcome))
    assert.doesNotMatch(outcome.stderr, /discarded/)
    await until(() => received.length >= plan.count, { description: 'all messages have arrived' })
  } else if (!hasSucceeded(plan, outcome)) assertReportsLoss(plan, outcome)
  assert.equal(new Set(received).size, received.length)
  assert.ok(received.every((number) => number < plan.count))
}

// Other systems can drop the unread bytes of a connection that is reset, and Windows hides its buffers
if (isLinux)
  describePatched('a random pipeline', function () {
    this.timeout(DEADLINE_MS + 90_000)
    const random = new Random(SEED)
    const plans = Array.from({ length: CASE_COUNT }, () => drawPlan(random.fork()))
    itConcurrently(Object.fromEntries(plans.map((plan) => [JSON.stringify(plan), () => check(plan)])))
  })
