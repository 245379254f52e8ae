import { deepEqual } from 'node:assert/strict'
import { testChangedCollections } from '../../../../test/helpers/changed-collections.ts'
import { runCode } from '../../../../test/helpers/child.ts'
import { describeNats } from '../jetstream/nats.ts'

const CODE = 'CZMQ_ENGINE_CHANGED_ITEMS'
const IMPORT = `import { Engines } from '@czmq/engine'`

/** Asserts what a program prints, and that it warns once. */
async function assertWarns(program: string, output: string): Promise<void> {
  const { code, stdout, stderr } = await runCode(program)
  deepEqual([code, stdout, stderr.match(/CZMQ_\w*CHANGED\w+/g)], [0, `${output}\n`, [CODE]], stderr)
}

describe('a map whose collection changes', () => {
  testChangedCollections(
    CODE,
    `${IMPORT}
    async function read(list, change) {
      const [engines, controller] = [await Engines.start({ count: 1 }), new AbortController()]
      const results = engines.map((item) => item, list, { window: 1, signal: controller.signal }).toArray()
      change(() => controller.abort())
      return results.catch(() => 'stopped').finally(() => engines.close())
    }`,
  )
})

describeNats('a queue whose collection is emptied', (nats) => {
  for (const [method, read, output] of [
    ['submit', 'await call', '0'],
    ['map', 'await call.toArray()', '[]'],
  ] as const)
    it(`warns in ${method}`, () =>
      assertWarns(
        `import { JetStreamQueue } from '@czmq/engine/jetstream'
        const [queue, list] = [await JetStreamQueue.open(${JSON.stringify(nats().createQueueOptions())}), [1, 2]]
        const call = queue.${method}((item) => item, list, { id: 'a' })
        list.length = 0
        console.log(${read})
        await queue.close()`,
        output,
      ))
})
