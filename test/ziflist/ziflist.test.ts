import assert from 'node:assert/strict'
import { isIPv4 } from 'node:net'
import os from 'node:os'
import { type Ziflist, ziflist } from '../../src/index.ts'
import { runCode } from '../helpers/child.ts'
import { describeNetwork, plugIn, unplug, useNetwork } from '../zbeacon/network.ts'

const destroyedError = { code: 'ERR_CZMQ_DESTROYED' }

describe('ziflist', () => {
  let list: Ziflist

  beforeEach(() => {
    list = ziflist.new()
  })
  afterEach(() => ziflist.destroy(list))

  /** Returns all interfaces, using the list's cursor. */
  function walk(): unknown[] {
    const found: unknown[] = []
    for (let name = ziflist.first(list); name !== null; name = ziflist.next(list)) {
      found.push({
        name,
        address: ziflist.address(list),
        broadcast: ziflist.broadcast(list),
        netmask: ziflist.netmask(list),
      })
    }
    return found
  }

  it('first() and next() agree with interfaces() and size()', () => {
    assert.equal(walk().length, ziflist.size(list))
    assert.deepEqual(walk(), ziflist.interfaces())
  })

  it("lists the system's interfaces with their addresses", () => {
    for (const { name, address, broadcast, netmask } of ziflist.interfaces()) {
      const found = os.networkInterfaces()[name]?.find((each) => each.address === address)
      assert.equal(netmask, found?.netmask)
      assert.ok(isIPv4(broadcast))
    }
  })

  it('returns null addresses while the cursor is before the first interface or after the last', () => {
    for (const call of [ziflist.address, ziflist.broadcast, ziflist.netmask]) assert.equal(call(list), null)
    walk()
    for (const call of [ziflist.address, ziflist.broadcast, ziflist.netmask]) assert.equal(call(list), null)
  })

  it('can be reloaded', () => {
    const before = ziflist.size(list)
    ziflist.reload(list)
    assert.equal(ziflist.size(list), before)
    assert.deepEqual(walk(), ziflist.interfaces())
  })

  it('throws after it is destroyed, and can be destroyed again', () => {
    ziflist.destroy(list)
    ziflist.destroy(list)
    const { reload, size, first, next, address, broadcast, netmask } = ziflist
    for (const call of [reload, size, first, next, address, broadcast, netmask])
      assert.throws(() => call(list), destroyedError)
  })

  it('is garbage-collected', async () => {
    const { stdout, stderr } = await runCode(`
      import { liveHandles, ziflist } from '$src/index.ts'
      import { collectUntil } from '$test/helpers/gc.ts'
      for (let count = 0; count < 100; count++) ziflist.first(ziflist.new())
      console.log(liveHandles('ziflist') > 0)
      await collectUntil(() => liveHandles('ziflist') === 0)
      console.log('collected')`)
    assert.deepEqual({ stdout, stderr }, { stdout: 'true\ncollected\n', stderr: '' })
  })
})

describeNetwork('ziflist in a network', () => {
  const network = useNetwork()

  it('lists the network interface with its addresses, and omits loopback', () => {
    assert.deepEqual(ziflist.interfaces(), [
      { name: 'net0', address: '10.77.0.1', broadcast: '10.77.0.255', netmask: '255.255.255.0' },
    ])
  })

  it('reflects added and removed interfaces after a reload', () => {
    const host = network().hosts[0] ?? assert.fail()
    const list = ziflist.new()
    unplug(host)
    assert.equal(ziflist.first(list), 'net0')
    ziflist.reload(list)
    assert.equal(ziflist.size(list), 0)
    assert.equal(ziflist.first(list), null)
    assert.equal(ziflist.next(list), null)
    plugIn(host)
    ziflist.reload(list)
    assert.equal(ziflist.first(list), 'net0')
    ziflist.destroy(list)
  })
})
