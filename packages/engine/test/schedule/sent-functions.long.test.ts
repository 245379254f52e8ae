import { deepEqual, equal } from 'node:assert/strict'
import { python } from '../../src/index.ts'
import { SentFunctions } from '../../src/schedule/sent-functions.ts'
import { resolveFunction } from '../../src/tasks/source.ts'
import { describeEngines } from '../started.ts'

/** More functions than an engine keeps. */
const FUNCTION_COUNT = 10_001

type FunctionFactory = (number: number) => () => number

const LANGUAGES: Record<'node' | 'python', FunctionFactory> = {
  node: (number) => new Function(`return ${number}`) as () => number,
  python: (number) => python(`lambda: ${number}`),
}

describe('SentFunctions', () => {
  it('evicts the least recently used functions when it is full', () => {
    const sent = new SentFunctions()
    const functions = Array.from({ length: FUNCTION_COUNT }, (_, number) =>
      resolveFunction(LANGUAGES.node(number)),
    )
    const [first, second, ...others] = functions
    const messages = [first, second, first, ...others].flatMap((each) =>
      each === undefined ? [] : sent.prepareMessages(each),
    )
    equal(messages.length, FUNCTION_COUNT + 1)
    deepEqual(
      messages.filter(({ body }) => body === 'null').map(({ task }) => task),
      [second?.id],
    )
  })
})

for (const [language, returning] of Object.entries(LANGUAGES) as ['node' | 'python', FunctionFactory][])
  describeEngines(`many functions: ${language}`, { language, count: 1 }, (engines) => {
    it('can be used again after they were evicted', async () => {
      const functions = Array.from({ length: FUNCTION_COUNT }, (_, number) => returning(number))
      // Mark the functions as short, so that their tasks are sent ahead and the test needs fewer round trips
      for (const each of functions) resolveFunction(each).averageMs = 0.01
      const results = await Promise.all(functions.map((each) => engines().run(each)))
      deepEqual(results, [...functions.keys()])
      equal(await engines().run(returning(0)), 0)
    })
  })
