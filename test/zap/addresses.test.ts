import assert from 'node:assert/strict'
import { BlockList } from 'node:net'
import { mock } from 'node:test'
import { AddressSet } from '../../src/zap/addresses.ts'

describe('AddressSet', () => {
  afterEach(() => mock.restoreAll())

  it('stores a repeated range once', () => {
    // The rules of a BlockList are outside the heap, where memory cannot be measured exactly
    const addSubnet = mock.method(BlockList.prototype, 'addSubnet')
    const addresses = new AddressSet()
    for (const each of ['10.0.0.0/8', '::1', '10.0.0.0/8', '::1']) addresses.add(each)
    assert.equal(addSubnet.mock.callCount(), 2)
    assert.deepEqual(
      ['10.1.2.3', '::1', '11.0.0.1'].map((each) => addresses.has(each)),
      [true, true, false],
    )
  })
})
