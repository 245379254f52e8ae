import assert from 'node:assert/strict'
import { absentPeer } from '../../helpers/absent.ts'
import type { Outcome } from '../../helpers/child.ts'
import { ABSENT_PEER_LINE, LOSS_CODE } from '../../helpers/losses.ts'
import { SharedClock } from '../../helpers/shared-clock.ts'
import type { CollectedPlan } from './collected-program.ts'
import { LatePeer } from './late-peer.ts'
import { MESSAGES } from './messages.ts'
import { type EndingProgram, startUntilEnd } from './start.ts'

type Sender = CollectedPlan['senders'][number]
type Ending = CollectedPlan['ending']

interface Delivery extends Outcome {
  messages: string[]
}

interface WaitingSender extends Pick<EndingProgram, 'reported'> {
  /** Starts the peer, and resolves when the sender has exited. */
  readonly deliver: () => Promise<Delivery>
}

const LIMIT_NS = 5_000_000_000n
const WAITING_LINE = /^czmq: waiting for queued messages.*\n$/

const WITHIN_LIMIT: [Sender['kind'], Ending, code: number, stderr: RegExp][] = [
  ['an open socket', 'a normal end', 0, /^$/],
  ['a closed socket', 'process.exit', 0, /^$/],
  ['an open socket', 'an uncaught error', 1, /Error: planned/],
]

const BEYOND_LIMIT: [Sender['kind'], stderr: RegExp][] = [
  ['a socket with a long linger', /^$/],
  ['a socket with a linger of -1', WAITING_LINE],
  ['a zctx with a long linger', /^$/],
  ['a zctx with a linger of -1', WAITING_LINE],
]

function start(senders: Sender[], ending: Ending = 'a normal end'): Promise<EndingProgram> {
  return startUntilEnd('collected-program.ts', { senders, ending } satisfies CollectedPlan)
}

/** Resolves when the sender has begun to exit. */
async function queue(kind: Sender['kind'], ending?: Ending): Promise<WaitingSender> {
  const peer = await LatePeer.create()
  const { outcome, reported } = await start([{ kind, address: peer.address }], ending)
  async function deliver(): Promise<Delivery> {
    using _ = peer
    peer.bind()
    return { ...(await outcome), messages: await peer.takeMessages() }
  }
  return { reported, deliver }
}

describe('exit after a context with queued messages was garbage-collected', () => {
  describe('with a peer that starts in time', () => {
    let clock: SharedClock
    before(() => {
      clock = new SharedClock()
    })
    after(() => clock.close())

    for (const [kind, ending, expectedCode, expectedStderr] of WITHIN_LIMIT)
      it(`delivers the messages of ${kind}, after ${ending}`, async () => {
        const { deliver } = await queue(kind, ending)
        const { code, stderr, messages } = await deliver()
        assert.deepEqual({ code, messages }, { code: expectedCode, messages: MESSAGES }, stderr)
        assert.match(stderr, expectedStderr)
      })
  })

  describe('with a peer that is absent for 5 s', () => {
    let givenUp: Outcome
    let waitedNs: bigint
    let deliveries: Delivery[]

    // The sender with the default linger exits last, so its end shows that the others have waited beyond the limit
    before(async () => {
      const queued = await Promise.all(BEYOND_LIMIT.map(([kind]) => queue(kind)))
      const { since, outcome } = await start(
        Array(3).fill({ kind: 'a closed socket', address: absentPeer() }),
      )
      givenUp = await outcome
      waitedNs = process.hrtime.bigint() - since
      for (const [index, [, expectedStderr]] of BEYOND_LIMIT.entries())
        if (expectedStderr === WAITING_LINE) await queued[index]?.reported
      deliveries = await Promise.all(queued.map(({ deliver }) => deliver()))
    })

    it('gives up on messages with the default linger, and reports that once', () => {
      assert.match(givenUp.stderr, ABSENT_PEER_LINE)
      assert.equal(givenUp.code, LOSS_CODE)
      assert.ok(waitedNs >= LIMIT_NS, `it has waited ${waitedNs} ns`)
    })

    for (const [index, [kind, expectedStderr]] of BEYOND_LIMIT.entries())
      it(`delivers the messages of ${kind}`, () => {
        const { code, stderr, messages } = deliveries[index] ?? assert.fail()
        assert.deepEqual({ code, messages }, { code: 0, messages: MESSAGES }, stderr)
        assert.match(stderr, expectedStderr)
      })
  })

  it('does not report the messages of a zctx with a linger of 0', async () => {
    const { outcome } = await start([{ kind: 'a zctx with a linger of 0', address: absentPeer() }])
    const { code, stderr } = await outcome
    assert.deepEqual({ code, stderr }, { code: 0, stderr: '' })
  })
})
