import assert from 'node:assert/strict'
import { zmq } from '../../../src/index.ts'
import { runCode } from '../../helpers/child.ts'
import { freshFolder } from '../../helpers/folder.ts'
import { until } from '../../helpers/until.ts'
import { Campaign, INSIDER_KEYS } from './campaign.ts'
import { withoutExpectedReports } from './expected-reports.ts'
import { HonestClients } from './honest.ts'
import { Victim } from './victim.ts'
import type { Health } from './victims/report.ts'

/**
 * The number of leaked descriptors that is tolerated. libzmq 4.3.4 occasionally leaks a connection; a leak
 * per input would be thousands.
 */
const MAX_LEAKED_DESCRIPTORS = 4

/**
 * The number of random inputs, in addition to 3960 systematic ones. `CZMQ_ATTACKS` sets it, and
 * `CZMQ_ATTACK_SEED` sets the seed.
 */
const ATTACK_COUNT = Number(process.env.CZMQ_ATTACKS ?? 9000)
const SEED = Number(process.env.CZMQ_ATTACK_SEED ?? 20_240_229)
/** The number of inputs for sockets that are created for a single input. */
const SINGLE_SOCKET_ATTACKS = Math.ceil(ATTACK_COUNT / 15)
/** The number of inputs before memory is measured, so that caches are full. */
const WARM_UP_ATTACKS = 2000
/**
 * The tolerated memory growth. Allocators keep up to 30 MB on a busy machine. More inputs (`CZMQ_ATTACKS`)
 * reveal smaller leaks.
 */
const MAX_GROWTH_BYTES = 48 * 1024 * 1024
/** Milliseconds to wait for closed connections to be released. */
const SETTLE_TIMEOUT_MS = 60_000
/** The remaining connections count as leaked if none is released for this many milliseconds. */
const QUIET_PERIOD_MS = 3000

describe(`under hostile input (seed ${SEED}),`, function () {
  this.timeout(180_000 + ATTACK_COUNT * 20)
  const folder = freshFolder()
  let honest: HonestClients
  let victim: Victim | undefined
  let campaign: Campaign | undefined

  beforeEach(() => {
    honest = new HonestClients()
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
    it(`${what} accept no attacker, leak nothing, and keep serving legitimate clients`, async () => {
      const count = Math.ceil(ATTACK_COUNT * share)
      victim = await Victim.start(program, folder(), honest.publicKey, zmq.z85Encode(INSIDER_KEYS.publicKey))
      const { descriptors } = await victim.health()
      await assertAcceptsInsiders(victim)
      campaign = new Campaign(victim.targets, SEED)
      await victim.watch(campaign.attack(WARM_UP_ATTACKS * share))
      const before = await waitUntilSettled(victim, descriptors)
      honest.begin(victim.targets)
      const attacks = [campaign.attack(count), campaign.truncate(), campaign.idle()]
      await victim.watch(Promise.all(attacks))
      await victim.watch(honest.end())
      const after = await waitUntilSettled(victim, descriptors)
      assert.deepEqual([campaign.leaks, after.breaches, honest.complaints], [[], [], []])
      assert.ok(campaign.total >= count + 1980, `${campaign.total} inputs`)
      assert.equal(honest.answers.size, victim.targets.filter(({ type }) => /Reply|Router/.test(type)).length)
      const most = descriptors + campaign.kept.length + MAX_LEAKED_DESCRIPTORS
      assert.ok(after.descriptors <= most, `${after.descriptors} descriptors, ${descriptors} at first`)
      assert.ok(
        after.rss - before.rss < MAX_GROWTH_BYTES,
        `${after.rss} bytes, ${before.rss} after warming up`,
      )
      assert.deepEqual(await victim.end(), { code: 0, signal: null, printed: '' })
    })

  it('a Pair accepts no attacker, and other Pair sockets keep working', async () => {
    const env = { SINGLE: JSON.stringify({ seed: SEED, count: SINGLE_SOCKET_ATTACKS, kinds: ['Pair'] }) }
    const outcome = await runCode("import '$test/system/attacks/victims/single.ts'", {
      env,
      deadline: this.timeout(),
    })
    const { stdout, ...end } = outcome
    assert.deepEqual([end.code, end.signal, withoutExpectedReports(end.stderr)], [0, null, ''])
    const { done, ...seen } = JSON.parse(stdout)
    assert.ok(done >= SINGLE_SOCKET_ATTACKS, `${done} inputs`)
    assert.deepEqual(seen, {
      leaks: [],
      breaches: [],
      insiders: ['CURVE', 'PLAIN'],
      answers: true,
    })
  })
})

/**
 * Proves that the dialogues from which the inputs are derived are well-formed. It can take several, because a
 * dialogue may consist of commands only, and the victim limits the duration of a handshake.
 */
async function assertAcceptsInsiders(victim: Victim): Promise<void> {
  const campaign = new Campaign(victim.targets, SEED)
  for (const mechanism of ['PLAIN', 'CURVE']) {
    const target = victim.targets.find((each) => each.type === 'Pull' && each.mechanism === mechanism)
    assert.ok(target)
    const isAccepted = async () => {
      await campaign.sendValidDialogue(target)
      return mechanism in (await victim.health()).insiders
    }
    await until(isAccepted, { description: `a message from an insider over ${mechanism}` })
  }
}

async function waitUntilSettled(victim: Victim, descriptors: number): Promise<Health> {
  const start = performance.now()
  let [health, changed] = [await victim.health(), start]
  while (health.descriptors > descriptors && performance.now() < start + SETTLE_TIMEOUT_MS) {
    await new Promise((resolve) => setTimeout(resolve, 50))
    const before = health.descriptors
    health = await victim.health()
    if (health.descriptors !== before) changed = performance.now()
    else if (
      health.descriptors <= descriptors + MAX_LEAKED_DESCRIPTORS &&
      performance.now() > changed + QUIET_PERIOD_MS
    )
      break
  }
  return health
}
