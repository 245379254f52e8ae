import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { collectWarnings } from '../../../../test/helpers/warnings.ts'
import { BadRequest, invoke, type MethodOptions, method, type Schema } from '../../src/index.ts'
import { useFixtures } from '../helpers/fixtures.ts'

const PAGE = join(import.meta.dirname, '../../docs/classes.md')

const number: Schema = {
  '~standard': {
    version: 1,
    vendor: 'the tests',
    validate: (value) => (typeof value === 'number' ? { value } : { issues: [{ message: 'not a number' }] }),
  },
}
const schema = { args: [number, number] }

/** Returns the list that the manual gives for `sum(start, ...numbers)`. */
function readAdvisedArgs(): string[] {
  const [, list = ''] = /^\| a rest parameter.*`args: (\[.*?\])`/m.exec(readFileSync(PAGE, 'utf8')) ?? []
  return JSON.parse(list.replaceAll("'", '"'))
}

function sum(start: number, ...numbers: number[]): number {
  return numbers.reduce((total, each) => total + each, start)
}

describe('an invalid item of a rest parameter', () => {
  const { daemon: start, context } = useFixtures()

  async function serve(target: object, options = {}): Promise<object> {
    const daemon = await start()
    daemon.provide('com.foo.sums', target, options)
    return context().connect(daemon.address, 'com.foo.sums')
  }

  const serveObject = (options: MethodOptions): Promise<object> =>
    serve({ sum }, { methods: { sum: options } })
  const serveClass = (options: MethodOptions): Promise<object> =>
    serve(
      class {
        @method(options) sum(first: number, ...numbers: number[]): number {
          return sum(first, ...numbers)
        }
      },
    )

  it('reaches the method, and causes a warning that asks for all parameters', async () => {
    const proxy = await serveObject({ schema })
    const [warning] = await collectWarnings(async () =>
      assert.equal(await invoke(proxy, 'sum', [1, 1, 'x']), '2x'),
    )
    assert.equal(warning?.code, 'CZMQ_REMOTE_INVALID_REST_ARGUMENT')
    assert.match(warning.message, /list all its parameters in the option args, the last as '\.\.\.numbers'$/)
  })

  for (const [place, serveSum] of Object.entries({ methods: serveObject, '@method': serveClass }))
    it(`is rejected if ${place} lists the parameters as in the manual`, async () => {
      const proxy = await serveSum({ schema, args: readAdvisedArgs() })
      await assert.rejects(invoke(proxy, 'sum', [1, 1, 'x']), BadRequest)
      assert.equal(await invoke(proxy, 'sum', [1, 2, 3]), 6)
      assert.equal(await invoke(proxy, 'sum', { start: 1, numbers: [2, 3] }), 6)
    })
})
