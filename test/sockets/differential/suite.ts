import assert from 'node:assert/strict'
import { createRequire } from 'node:module'
import { capability } from '../../../src/index.ts'
import { isPatched } from '../../helpers/patched.ts'
import { SEED } from '../../helpers/random.ts'
import { itIf } from '../../helpers/skip.ts'
import { collectWarnings } from '../../helpers/warnings.ts'
import { exchange, fairQueueing, topics, turns } from './compared.ts'
import { departures } from './departures.ts'
import { groups } from './groups.ts'
import { bothDirections, endingPeers, requests, routing } from './overlapping.ts'
import { type Library, Script } from './script.ts'
import { version5 } from './version-5.ts'

type Steps = (script: Script) => Promise<void>

const SCRIPT_DEADLINE_MS = 50_000
const REPORTED_LOG_LINES = 40

/** Loads zeromq.js. Returns null on a platform for which it has no binary. */
function loadZeromq(): Library | null {
  const require = createRequire(import.meta.url)
  try {
    return require('zeromq') as Library
  } catch {
    return null
  }
}

/** Runs a script, closes its sockets, and resolves to its log. */
async function run(steps: Steps, seed: number, library?: Library): Promise<string[]> {
  const script = new Script(seed, library)
  let timer: NodeJS.Timeout | undefined
  const deadline = new Promise((_, reject) => {
    timer = setTimeout(reject, SCRIPT_DEADLINE_MS, new Error('the script did not end'))
  })
  try {
    await Promise.race([steps(script), script.failure, deadline])
    await Promise.race([script.end(), deadline])
    return script.log
  } catch (cause) {
    void script.end()
    const log = script.log.slice(-REPORTED_LOG_LINES).join('\n')
    throw new Error(
      `SEED=${seed} SCRIPTS=1 failed with ${script.isCzmq ? 'czmq' : 'zeromq.js'}: ${cause}\n${log}`,
      {
        cause,
      },
    )
  } finally {
    clearTimeout(timer)
  }
}

/** Defines the tests. Each runs `count` scripts, with consecutive seeds from `SEED` on. */
export function describeScripts(count: number): void {
  const forEachSeed = (check: (seed: number) => Promise<unknown>) =>
    async function (this: Mocha.Context): Promise<void> {
      this.timeout(60_000 + 2000 * count)
      const warnings = await collectWarnings(async () => {
        for (let index = 0; index < count; index++) await check(SEED + index)
      })
      assert.deepEqual(
        warnings.filter(({ code }) => code !== 'CZMQ_CONFLATE'),
        [],
      )
    }

  describe('generated scripts give the same results as with zeromq.js', () => {
    const zeromq = loadZeromq()
    const compare = (steps: Steps) =>
      forEachSeed(async (seed) => {
        const expected = await run(steps, seed, zeromq ?? assert.fail())
        const actual = await run(steps, seed)
        const index = actual.findIndex((line, at) => line !== expected[at])
        const before = actual.slice(0, index).slice(-REPORTED_LOG_LINES).join('\n')
        assert.deepEqual(actual, expected, `SEED=${seed} SCRIPTS=1 gives other results after:\n${before}`)
      })
    const itWithZeromq = itIf('zeromq.js for this platform', zeromq !== null)
    itWithZeromq('for two sockets that send to each other', compare(exchange))
    itWithZeromq('for a Request and a Reply', compare(turns))
    itWithZeromq('for a slow reader with two peers', compare(fairQueueing))
    itWithZeromq('for a Subscriber that changes its topics', compare(topics))
  })

  describe('generated scripts deliver each message whole, once and in order', () => {
    const check = (steps: Steps) => forEachSeed((seed) => run(steps, seed))
    it('in both directions, also through a proxy', check(bothDirections))
    it('between a Router and its peers', check(routing))
    it('while peers end or are disconnected', check(endingPeers))
    itIf('the patched libzmq', isPatched)('when peers leave with unread messages', check(departures))
    itIf('draft sockets', capability.draft === true)('to a Dish that changes its groups', check(groups))
    it('as the reply to its own request', check(requests))
    it('with version 5 sockets that pause', check(version5))
  })
}
