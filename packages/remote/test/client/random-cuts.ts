import assert from 'node:assert/strict'
import { setTimeout as delay } from 'node:timers/promises'
import { Random, SEED } from '../../../../test/helpers/random.ts'
import { batch, ping, type Remote } from '../../src/index.ts'
import { useFixtures } from '../helpers/fixtures.ts'
import { UnreliableLine, WELCOME } from '../helpers/unreliable-line.ts'

const CLIENT_COUNT = 6
/** Longer than the pause after a lost welcome, so that the client can find the session of that welcome. */
const LINGER_MS = 200
const LARGE = Buffer.alloc(1_500_000)

interface Service {
  mark(token: string, duration: number, padding?: Buffer): Promise<unknown>
}

/** Makes a random kind of call, and resolves to `ok` or the name of its error. */
function callRandomly(proxy: Remote<Service>, token: string, random: Random): Promise<string> {
  const [duration, padding] = [random.below(30), random.chance(3) ? LARGE : undefined]
  const reply = random.chance(20)
    ? batch(proxy, (each) => [each.mark(token, duration, padding)])
    : proxy.mark(token, duration, padding)
  return reply.then(
    () => 'ok',
    (error: Error) => error.name,
  )
}

/** Defines a test in which each client's connection is cut `roundCount` times. */
export function testRandomCuts(roundCount: number): void {
  const { also, context, daemon: start } = useFixtures()

  async function runClient(address: string, name: number, random: Random) {
    const line = also(new UnreliableLine(address))
    const losses = random.fork()
    line.shouldLose = (chunk) => chunk.includes(WELCOME) && losses.chance(30)
    const proxy = context({ patience: 60_000 }).connect<Service>(await line.start(), 'com.foo.it')
    const outcomes = new Map<string, Promise<string>>()
    const makeCalls = (): void => {
      for (let count = 1 + random.below(5); count > 0; count--) {
        const token = `${name}.${outcomes.size}`
        outcomes.set(token, callRandomly(proxy, token, random))
      }
    }
    for (let round = 0; round < roundCount; round++) {
      makeCalls()
      await delay(random.below(20))
      line.detachDaemon()
      await delay(random.pick(0, random.below(2 * LINGER_MS), 2 * LINGER_MS))
      makeCalls()
      line.reset()
      if (random.chance(70)) await ping(proxy, { timeout: 60_000 })
    }
    const settled = await Promise.all(
      [...outcomes].map(async ([token, each]) => ({ token, outcome: await each })),
    )
    return { settled, lossCount: line.lossCount }
  }

  it(`executes no call twice in ${roundCount} rounds`, async () => {
    const made: string[] = []
    const heartbeat = { interval: 50, timeout: 60_000 }
    const daemon = await start({ address: 'tcp://127.0.0.1:*', linger: LINGER_MS, heartbeat })
    daemon.provide('com.foo.it', {
      mark(token: string, duration: number, _?: Buffer) {
        made.push(token)
        return delay(duration)
      },
    })
    const random = new Random(SEED)
    const clients = await Promise.all(
      Array.from({ length: CLIENT_COUNT }, (_, name) => runClient(daemon.address, name, random.fork())),
    )
    const calls = clients.flatMap((each) => each.settled)
    const repeated = made.filter((token, index) => made.indexOf(token) < index)
    assert.deepEqual(repeated, [], `${repeated.length} of ${calls.length} calls ran twice`)
    for (const { token, outcome } of calls)
      if (outcome !== 'ConnectionLost')
        assert.equal(outcome, made.includes(token) ? 'ok' : 'ServiceNotAvailable')
    assert(clients.some((each) => each.lossCount > 0) && calls.some((each) => each.outcome === 'ok'))
  })
}
