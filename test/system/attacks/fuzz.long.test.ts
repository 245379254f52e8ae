import assert from 'node:assert/strict'
import { zmq } from '../../../src/index.ts'
import { runCode } from '../../helpers/child.ts'
import { freshFolder } from '../../helpers/folder.ts'
import { Campaign, INSIDER_KEYS } from './campaign.ts'
import { Honest } from './honest.ts'
import { Victim } from './victim.ts'
import type { Health } from './victims/report.ts'

/** libzmq 4.3.4 forgets a connection now and then, and its descriptor stays; what is lost with each input would be thousands. */
const FORGOTTEN = 4

/** At random; `CZMQ_ATTACKS` makes it longer, `CZMQ_ATTACK_SEED` makes it another one. 3960 more are systematic. */
const COUNT = Number(process.env.CZMQ_ATTACKS ?? 9000)
const SEED = Number(process.env.CZMQ_ATTACK_SEED ?? 20_240_229)
/** On sockets that are made for one of them. */
const SINGLE = Math.ceil(COUNT / 15)
/** Before memory is looked at, so that caches are full. */
const WARM_UP = 2000
/** What allocators keep, up to 30 MB where the machine is busy; with more inputs (`CZMQ_ATTACKS`) smaller leaks are seen. */
const GROWTH = 48 * 1024 * 1024
/** Until closed connections are gone, in milliseconds. */
const SETTLING = 15_000
/** What is still there when none has gone for so long is forgotten. */
const QUIET = 3000

describe(`hostile bytes (seed ${SEED}) on bound sockets`, function () {
  this.timeout(180_000 + COUNT * 20)
  const folder = freshFolder()
  let honest: Honest
  let victim: Victim | undefined
  let campaign: Campaign | undefined

  beforeEach(() => {
    honest = new Honest()
  })

  afterEach(async () => {
    campaign?.stop()
    victim?.kill()
    await honest.end()
  })

  for (const [what, program, share] of [
    ['of the asynchronous API', 'sockets.ts', 0.7],
    ['of the namespaces', 'namespaces.ts', 0.3],
  ] as const)
    it(`${what} accept no attacker, leak nothing, and keep serving honest clients`, async () => {
      const count = Math.ceil(COUNT * share)
      victim = await Victim.start(program, folder(), honest.publicKey, zmq.z85Encode(INSIDER_KEYS.publicKey))
      const { descriptors } = await victim.health()
      campaign = new Campaign(victim.targets, SEED)
      await victim.watch(campaign.attack(WARM_UP * share))
      const before = await settled(victim, descriptors)
      honest.begin(victim.targets)
      const attacks = [campaign.attack(count), campaign.truncate(), campaign.idle()]
      await victim.watch(Promise.all(attacks))
      await victim.watch(honest.end())
      const after = await settled(victim, descriptors)
      assert.deepEqual([campaign.leaks, after.breaches, honest.complaints], [[], [], []])
      assert.ok(campaign.total >= count + 1980, `${campaign.total} inputs`)
      assert.equal(honest.answers.size, victim.targets.filter(({ type }) => /Reply|Router/.test(type)).length)
      const most = descriptors + campaign.kept.length + FORGOTTEN
      assert.ok(after.descriptors <= most, `${after.descriptors} descriptors, ${descriptors} at first`)
      assert.ok(after.rss - before.rss < GROWTH, `${after.rss} bytes, ${before.rss} after warming up`)
      // The attacker knows how to come in: what he has tried was understood
      assert.ok((after.insiders.PLAIN ?? 0) > 0 && (after.insiders.CURVE ?? 0) > 0)
      assert.deepEqual(await victim.end(), { code: 0, signal: null, printed: '' })
    })

  it('of single-peer types accept no attacker, and other sockets of that type keep working', async () => {
    const env = { SINGLE: JSON.stringify({ seed: SEED, count: SINGLE, kinds: ['Pair'] }) }
    const outcome = await runCode("import '$test/system/attacks/victims/single.ts'", { env })
    const { stdout, ...end } = outcome
    assert.deepEqual(end, { code: 0, signal: null, stderr: '' })
    const { done, ...seen } = JSON.parse(stdout)
    assert.ok(done >= SINGLE, `${done} inputs`)
    assert.deepEqual(seen, {
      leaks: [],
      breaches: [],
      insiders: ['CURVE', 'PLAIN'],
      answers: true,
    })
  })
})

async function settled(victim: Victim, descriptors: number): Promise<Health> {
  const start = performance.now()
  let [health, changed] = [await victim.health(), start]
  while (health.descriptors > descriptors && performance.now() < start + SETTLING) {
    await new Promise((resolve) => setTimeout(resolve, 50))
    const before = health.descriptors
    health = await victim.health()
    if (health.descriptors !== before) changed = performance.now()
    else if (health.descriptors <= descriptors + FORGOTTEN && performance.now() > changed + QUIET) break
  }
  return health
}
