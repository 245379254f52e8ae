import assert from 'node:assert/strict'
import { Random } from '../../../../test/helpers/random.ts'
import { NameIndex } from '../../src/nameserver/name-index.ts'

describe('NameIndex', () => {
  it('gives the same results as a full scan after random changes', () => {
    const random = new Random(3)
    const index = new NameIndex()
    const all = new Map<string, string[]>()
    for (let round = 0; round < 2000; round++) {
      const service = `service ${random.below(50)}`
      const words = Array.from({ length: random.below(4) }, () => `word ${random.below(10)}`)
      index.set(service, words)
      all.set(service, words)
      const word = `word ${random.below(10)}`
      const wanted = [...all].filter(([, each]) => each.includes(word)).map(([name]) => name)
      assert.deepEqual([...index.find(word)].sort(), wanted.sort())
      assert.deepEqual(new Set(index.words()), new Set([...all.values()].flat()))
    }
  })
})
