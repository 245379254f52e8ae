// Runs generated programs on a local object and through a proxy, and compares the results and the final
// state.

import assert from 'node:assert/strict'
import { PassThrough } from 'node:stream'
import { fc } from '../../../../test/helpers/fast-check.ts'
import { useFixtures } from '../helpers/fixtures.ts'
import { TRANSPORTS } from '../helpers/transports.ts'
import { type Client, ORDERED_STEPS, observe, STEPS } from './steps.ts'
import { Store } from './store.ts'

const VALUES = [
  -0,
  Number.NaN,
  'ä\ud800',
  null,
  undefined,
  2n ** 70n,
  new Date(5),
  { $: 'ref' },
  new Map([[1, new Set([2])]]),
  new Uint16Array([1, 2]),
]

interface Instruction {
  step: string
  value: unknown
  isAwaited: boolean
}

const programs = fc.array(
  fc.record({
    step: fc.constantFrom(...Object.keys(STEPS)),
    value: fc.constantFrom<unknown>(...VALUES),
    isAwaited: fc.boolean(),
  }),
  { minLength: 2, maxLength: 12 },
)

async function run(
  program: readonly Instruction[],
  store: Store,
  close?: () => Promise<void>,
): Promise<object> {
  const heard: unknown[] = []
  const reply = store.self()
  const output = new PassThrough().on('data', () => undefined)
  const client: Client = {
    store,
    reply,
    kept: await Promise.resolve(reply),
    output,
    listener: (value) => void heard.push(value),
  }
  const outcomes: Promise<unknown>[] = []
  for (const { step, value, isAwaited } of program) {
    const runsAlone = !(step in ORDERED_STEPS)
    if (runsAlone) await Promise.all(outcomes)
    outcomes.push(observe(() => STEPS[step]?.(client, structuredClone(value))))
    if (runsAlone || isAwaited) await Promise.all(outcomes)
  }
  const results = await Promise.all(outcomes)
  const items = await observe(() => store.list())
  await close?.()
  return { results, items, heard, isOutputDestroyed: output.destroyed }
}

describe('a proxy', () => {
  const { daemon: start, context } = useFixtures()

  for (const { name, options } of TRANSPORTS)
    it(`behaves like the local object in generated programs (${name})`, async () => {
      const daemon = await start(options)
      let count = 0
      const compare = async (program: Instruction[]): Promise<void> => {
        const [com, interfaceName] = [context(options), `com.foo.store${++count}`]
        daemon.provide(interfaceName, new Store())
        const proxy = com.connect(daemon.address, interfaceName) as unknown as Store
        assert.deepEqual(await run(program, proxy, () => com.close()), await run(program, new Store()))
      }
      await fc.assert(fc.asyncProperty(programs, compare), { numRuns: 60 })
    })
})
