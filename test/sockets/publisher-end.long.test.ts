// Which subscribers a Publisher waits for when it ends. All queues have their default size.

import assert from 'node:assert/strict'
import { setTimeout as pause } from 'node:timers/promises'
import { Subscriber } from '../../src/index.ts'
import { type Outcome, runCode } from '../helpers/child.ts'
import { isLinux } from '../helpers/linux.ts'
import { describePatched } from '../helpers/patched.ts'
import { itConcurrently } from '../helpers/together.ts'

/** The first part fills the subscriber's queue. The second one fits into the publisher's queue, but not into the buffers. */
const [FIRST, SECOND] = [1000, 900]
const BEYOND_LIMIT_MS = 13_000
const STALL_LINE = /^czmq: queued messages were discarded, because a subscriber has taken none for 8 s.*\n$/
const HEARTBEATS = { heartbeatInterval: 1000, heartbeatTimeout: 60_000 }

/** Returns code that leaves a backlog without dropping a message. The publisher has its default settings again afterwards. */
const sendAll = (count: number, message: string): string =>
  `feed.noDrop = true; await feed.sendMany(Array(${count}).fill(${message})); feed.noDrop = false`

const BURST = sendAll(FIRST + SECOND, 'frame')
/** Code that then publishes beyond the queues. */
const FLOOD = `${BURST}; await feed.sendMany(Array(2000).fill(frame))`

interface Plan {
  readonly feed?: string
  readonly subscriber?: typeof HEARTBEATS
  readonly sending: string
  readonly ending: string
  /** Called when the publisher has sent everything. */
  readonly onSent?: (subscriber: Subscriber) => unknown
}

/** Runs a publisher that connects to one subscriber. Leaves out the lines in which exit announces a wait. */
async function publish(plan: Plan): Promise<Outcome> {
  using subscriber = new Subscriber({ receiveBufferSize: 200_000, ...plan.subscriber })
  subscriber.subscribe()
  const address = await subscriber.bind('tcp://127.0.0.1:*')
  let reading: unknown
  const outcome = await runCode(
    `import { Publisher } from '$src/index.ts'
    const [address, frame] = ['${address}', Buffer.alloc(5000)]
    const feed = new Publisher({ sendBufferSize: 200_000, ${plan.feed ?? ''} })
    feed.connect(address)
    await feed.waitForPeers(1)
    ${plan.sending}
    console.log('sent')
    ${plan.ending}`,
    {
      deadline: 170_000,
      onOutput() {
        reading ??= plan.onSent?.(subscriber)
      },
    },
  )
  await reading
  assert.equal(outcome.code, 0, outcome.stderr)
  return { ...outcome, stderr: outcome.stderr.replaceAll(/^czmq: waiting.*\n/gm, '') }
}

/** Takes 40 ms for each message at first. Its connection makes no progress meanwhile, as if it were stuck. */
async function readSlowly(subscriber: Subscriber): Promise<void> {
  const slowUntil = performance.now() + BEYOND_LIMIT_MS
  for (let count = 0; count < FIRST + SECOND; count++) {
    await subscriber.receive({ timeout: 60_000 })
    if (performance.now() < slowUntil) await pause(40)
  }
}

const prints = (plan: Plan, lines: RegExp) => async (): Promise<void> =>
  assert.match((await publish(plan)).stderr, lines)

const LEAVE = 'while (feed.peers.length > 0) await new Promise((resolve) => setTimeout(resolve, 20))'
const AFTER_DEATH = {
  sending: '',
  onSent: (subscriber: Subscriber) => subscriber.close(),
}

if (isLinux)
  describePatched('a Publisher that ends', function () {
    this.timeout(180_000)
    itConcurrently({
      'serves a slow subscriber that has missed nothing, and end warns of the wait': prints(
        { sending: BURST, ending: 'await feed.end()', onSent: readSlowly },
        /^[^\n]*\[CZMQ_ABSENT_PEER\].*Publisher\.end is waiting for a subscriber that reads slowly.*\n(\(Use.*\n)?$/,
      ),
      'serves it at exit': prints({ sending: BURST, ending: '', onSent: readSlowly }, /^$/),
      'leaves it at the timeout that the warning suggests': prints(
        {
          sending: BURST,
          ending: 'await feed.end({ timeout: 500 }).catch(({ code }) => console.error(code))',
        },
        /^EAGAIN\n$/,
      ),

      'leaves a stuck subscriber that has missed messages, and end says so': prints(
        { sending: FLOOD, ending: 'await feed.end()' },
        STALL_LINE,
      ),
      'leaves it at exit': prints({ sending: FLOOD, ending: '' }, STALL_LINE),
      'waits for it with the linger that the line suggests': prints(
        {
          feed: 'linger: -1',
          sending: FLOOD,
          ending: 'await feed.end({ timeout: 11_000 }).catch(({ code }) => console.error(code))',
        },
        /^EAGAIN\n$/,
      ),

      'leaves any stuck subscriber after SIGTERM': prints(
        {
          sending: `${BURST}
            const work = setInterval(() => {}, 1000)
            process.once('SIGTERM', () => feed.end().then(() => clearInterval(work)))`,
          ending: "process.kill(process.pid, 'SIGTERM')",
        },
        STALL_LINE,
      ),

      'leaves a dead subscriber': prints(
        { ...AFTER_DEATH, ending: `${LEAVE}; await feed.send('news'); await feed.end()` },
        STALL_LINE,
      ),
      'leaves a dead subscriber after a disconnect': prints(
        {
          ...AFTER_DEATH,
          ending: `${LEAVE}; await feed.send('news'); feed.disconnect(address); await feed.end()`,
        },
        STALL_LINE,
      ),
      'leaves a dead subscriber at exit': prints(
        { ...AFTER_DEATH, ending: `${LEAVE}; await feed.send('news')` },
        STALL_LINE,
      ),

      'exits although a stuck subscriber sends heartbeats, and its system has everything': async () => {
        const sending = sendAll(1200, "'line'")
        const plans = ['', 'await feed.end()'].map((ending) => ({ subscriber: HEARTBEATS, sending, ending }))
        for (const { stderr } of await Promise.all(plans.map(publish)))
          assert.match(stderr, /^czmq: messages may be lost: all bytes had reached the peer's system.*\n$/)
      },
    })
  })
