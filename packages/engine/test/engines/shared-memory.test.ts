import { deepEqual, equal, rejects, throws } from 'node:assert/strict'
import { type Engine, NdArray, Table } from '../../src/index.ts'
import { collect } from '../items.ts'
import { describeEngines } from '../started.ts'

const REFUSAL = /is a view of a SharedArrayBuffer.*array\.slice\(\) or Buffer\.from\(buffer\)/

describeEngines('shared memory', { count: 1 }, (engines) => {
  const memory = new SharedArrayBuffer(8)
  const array = new Int32Array(memory).fill(7)
  const echo = (value: unknown) => value

  for (const [kind, value] of Object.entries({
    'a typed array': array,
    'a Buffer': Buffer.from(memory),
    'an NdArray': new NdArray(array, [1, 2]),
    'a column': new Table({ array }),
    'a nested array': { parts: [array] },
  }))
    it(`is refused in arguments, items and variables: ${kind}`, async () => {
      await rejects(engines().run(echo, value), REFUSAL)
      throws(() => engines().map(echo, [1], { args: [value] }), REFUSAL)
      for (const items of [[value], [value].values()])
        await rejects(engines().map(echo, items).toArray(), REFUSAL)
      await rejects((engines().at(0) as Engine).set({ value }), REFUSAL)
    })

  it('can be sent as the copies that the errors advise', async () => {
    await rejects(engines().run(echo, memory), /Send a copy, such as new Uint8Array\(memory\)\.slice\(\)$/)
    for (const copy of [array.slice(), Buffer.from(Buffer.from(memory)), new Uint8Array(memory).slice()])
      deepEqual(await engines().run(echo, copy), copy)
  })

  it('is copied in results, and in the items of a stream', async () => {
    const fill = (value: number) => [new Int32Array(new SharedArrayBuffer(4)).fill(value)]
    deepEqual(await engines().run(fill, 1), [Int32Array.of(1)])
    deepEqual(await collect(engines().stream(fill, 1)), [Int32Array.of(1)])
    equal(String(await engines().map(fill, [1, 2, 3, 4]).toArray()), '1,2,3,4')
  })
})
