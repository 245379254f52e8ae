import assert from 'node:assert/strict'
import { Random } from '../../../../test/helpers/random.ts'
import { NumberedTable } from '../../src/common/numbered-table.ts'
import { ResponseCache } from '../../src/session/response-cache.ts'

interface Item {
  id: number
}

describe('NumberedTable', () => {
  it('behaves like a Map, even if some entries are never deleted', () => {
    const random = new Random(7)
    const table = new NumberedTable<Item>()
    const map = new Map<number, Item>()
    for (let id = 1; id <= 5000; id++) {
      const item = { id }
      table.set(item)
      map.set(id, item)
      // Keep few entries, then hundreds, then few again. Every 401st entry is never deleted
      while (map.size > (id > 2000 && id < 3000 ? 400 : 30)) {
        const ids = [...map.keys()].filter((each) => each % 401 !== 0)
        const gone = ids[random.below(ids.length)] ?? 0
        assert.equal(table.delete(gone), map.delete(gone))
      }
      if (id % 100 === 0) assert.deepEqual(table.sortedItems(), [...map.values()])
      assert.equal(table.size, map.size)
    }
    for (let id = 0; id <= 5001; id++) assert.equal(table.get(id), map.get(id))
    assert.equal(table.get(2 ** 32 + 401), undefined)
    assert.equal(table.delete(2 ** 32 + 401), false)
  })

  it('replaces an entry that has the same id', () => {
    const table = new NumberedTable<Item & { text: string }>()
    table.set({ id: 3, text: 'first' })
    table.set({ id: 3, text: 'second' })
    assert.deepEqual(table.items(), [{ id: 3, text: 'second' }])
    assert.equal(table.size, 1)
  })
})

describe('ResponseCache', () => {
  it('keeps replies until they are acknowledged', () => {
    const replies = new ResponseCache()
    const memory = Buffer.from('one')
    replies.store(1, ['', 'OK', '{}', memory])
    replies.store(2, ['', 'OK', '{}'])
    memory.fill(0)
    assert.deepEqual(replies.find(1), ['', 'OK', '{}', Buffer.from('one')])
    replies.acknowledge(1)
    assert.equal(replies.find(1), undefined)
    assert.deepEqual(replies.find(2), ['', 'OK', '{}'])
  })

  it("returns 'lost', not undefined, from find() for an evicted or oversized reply", () => {
    const replies = new ResponseCache()
    for (let id = 1; id <= 25_001; id++) replies.store(id, ['', 'OK', '{}'])
    assert.equal(replies.find(1), 'lost')
    assert.equal(replies.find(5001), 'lost')
    assert.deepEqual(replies.find(5002), ['', 'OK', '{}'])
    assert.equal(replies.find(25_002), undefined)
    replies.store(25_002, ['', 'OK', '{}', new Uint8Array(65_536)])
    assert.equal(replies.find(25_002), 'lost')
  })
})
