// Runs one plan, and judges its outcome.

import assert from 'node:assert/strict'
import { join } from 'node:path'
import { curveKeyPair } from '../../../src/index.ts'
import { type Outcome, runChild } from '../../helpers/child.ts'
import { temporaryFolder } from '../../helpers/folder.ts'
import { freePort } from '../../helpers/port.ts'
import { until } from '../../helpers/until.ts'
import { forwardTo, Peers, type Route, type Stage } from './peers.ts'
import { isFaulty, type Job, type Plan } from './plan.ts'
import { finish, open, send } from './sending.ts'

export const DEADLINE_MS = 240_000
const QUICK_DEADLINE_MS = 90_000
/** More than the buffers of a peer and of a forwarder hold. The sender cannot know if their content is lost. */
const BUFFERED_BYTES = 1_000_000

const ada = curveKeyPair()
let folder: string | undefined
let pathCount = 0

async function createAddress({ transport }: Plan): Promise<string> {
  folder ??= temporaryFolder()
  if (transport === 'ipc') return `ipc://${join(folder, String(++pathCount))}`
  return `${transport === 'ws' ? 'ws' : 'tcp'}://127.0.0.1:${await freePort('tcp')}`
}

/** Returns the sender's addresses, and the route of each peer. */
async function createRoutes(plan: Plan): Promise<{ addresses: string[]; routes: Route[] }> {
  const shared = plan.binds ? await createAddress(plan) : null
  const addresses = shared ? [shared] : []
  const routes: Route[] = []
  for (const behavior of plan.peers) {
    const bound = shared ?? (await createAddress(plan))
    const way = behavior === 'reset' ? await forwardTo(bound) : { address: bound, forwarder: null }
    routes.push(shared ? way : { ...way, address: bound })
    if (!shared) addresses.push(way.address)
  }
  return { addresses, routes }
}

function runInChild(job: Job, onSent: () => void): Promise<Outcome> {
  return runChild('test/system/pipelines/sender.ts', {
    args: [JSON.stringify(job)],
    deadline: job.isQuick ? QUICK_DEADLINE_MS : DEADLINE_MS,
    onOutput: onSent,
  })
}

async function runHere(job: Job, onSent: () => void): Promise<Outcome> {
  const outcome: Outcome = { code: 0, signal: null, stdout: '', stderr: '' }
  const print = (line: string): void => {
    outcome.stdout += `${line}\n`
    onSent()
  }
  const sender = open(job)
  const deadline = setTimeout(() => {
    print('hangs')
    sender.socket.linger = 0
    sender.close()
  }, QUICK_DEADLINE_MS)

  try {
    await send(job, sender, print)
    await finish(job, sender, print)
  } finally {
    clearTimeout(deadline)
    sender.close()
  }
  assert.doesNotMatch(outcome.stdout, /hangs/)
  return outcome
}

function hasSucceeded({ ending }: Plan, { code, stdout }: Outcome): boolean {
  return ending === 'end' ? stdout === 'sent\nend: resolved\n' : code === 0 && stdout === 'sent\n'
}

function assertReportsLoss({ ending, isRejected }: Plan, outcome: Outcome): void {
  const { code, stdout, stderr } = outcome
  const isReported =
    ending === 'end'
      ? stdout.includes(`end: ${isRejected ? 'EACCES' : 'ECONNRESET'}\n`)
      : stdout.includes('send: EACCES') || (code === 1 && stderr.includes('fails the process'))
  assert.ok(isReported, JSON.stringify(outcome))
}

/** Returns how many messages must arrive if the sender has succeeded. */
function countOwed({ type, ending, peers, isRejected, count, size }: Plan): number {
  const faults = peers.filter(isFaulty).length
  const reportsLosses = type !== 'Router' && (type !== 'Dealer' || ending === 'end')
  if (!reportsLosses && (faults > 0 || isRejected)) return 0
  return count - Math.ceil((faults * BUFFERED_BYTES) / size)
}

/** A busy machine is slow, so only a minute without any message shows a loss. */
async function waitForMessages(received: readonly number[], count: number): Promise<void> {
  for (let known = received.length; known < count; known = received.length)
    await until(() => received.length > known, { description: `more than ${known} of ${count} messages` })
}

export async function runRound(plan: Plan, stage: Stage): Promise<void> {
  const { addresses, routes } = await createRoutes(plan)
  const keys = {
    curveServerKey: stage.certificate.publicKey,
    curvePublicKey: ada.publicKey,
    curveSecretKey: ada.secretKey,
  }
  const job = { ...plan, addresses, security: plan.transport === 'CURVE' ? keys : null }

  using peers = new Peers(job, stage)
  const failures: unknown[] = []
  for (const [index, route] of routes.entries())
    peers.run(index, plan.peers[index] ?? 'fast', route).catch((error) => failures.push(error))
  const outcome = await (plan.place === 'child' ? runInChild : runHere)(job, () => peers.hasSent.resolve())
  assert.deepEqual(failures, [])

  const { received } = peers
  const isSuccess = hasSucceeded(plan, outcome)
  if (!plan.isRejected && !plan.peers.some(isFaulty)) {
    assert.ok(isSuccess, JSON.stringify(outcome))
    assert.doesNotMatch(outcome.stderr, /discarded/)
  }
  if (isSuccess)
    await waitForMessages(received, countOwed(plan)).finally(() => assert.deepEqual(failures, []))
  else assertReportsLoss(plan, outcome)
  assert.equal(new Set(received).size, received.length)
  assert.ok(received.every((number) => number < plan.count))
}
