import assert from 'node:assert/strict'
import { invoke, type MethodOptions, method, type Schema } from '../../src/index.ts'
import { useFixtures } from '../helpers/fixtures.ts'

const number: Schema = {
  '~standard': {
    version: 1,
    vendor: 'the tests',
    validate: (value) => (typeof value === 'number' ? { value } : { issues: [{ message: 'not a number' }] }),
  },
}
const schema = { args: [number, number] }

function sum(start: number, ...numbers: number[]): number {
  return numbers.reduce((total, each) => total + each, start)
}

describe('an invalid item of a rest parameter', () => {
  const { daemon: startDaemon, context } = useFixtures()

  async function serve(target: object, options = {}): Promise<object> {
    const daemon = await startDaemon()
    daemon.provide('com.foo.sums', target, options)
    return context().connect(daemon.address, 'com.foo.sums')
  }

  const serveObject = (options: MethodOptions): Promise<object> =>
    serve({ sum }, { methods: { sum: options } })
  const serveClass = (options: MethodOptions): Promise<object> =>
    serve(
      class {
        @method(options) sum(start: number, ...numbers: number[]): number {
          return sum(start, ...numbers)
        }
      },
    )

  for (const [place, serveSum] of Object.entries({ methods: serveObject, '@method': serveClass }))
    it(`is rejected by name if ${place} has its schema`, async () => {
      for (const options of [{ schema }, { schema, args: ['start', '...numbers'] }]) {
        const proxy = await serveSum(options)
        await assert.rejects(invoke(proxy, 'sum', [1, 1, 'x']), {
          name: 'BadRequest',
          message: "Method 'sum' does not take these arguments: numbers.1: not a number",
          data: { issues: [{ path: '2', message: 'not a number' }] },
        })
        assert.equal(await invoke(proxy, 'sum', [1, 2, 3]), 6)
        assert.equal(await invoke(proxy, 'sum', { start: 1, numbers: [2, 3] }), 6)
      }
    })
})
