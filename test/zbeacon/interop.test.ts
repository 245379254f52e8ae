import assert from 'node:assert/strict'
import { type Zbeacon, zbeacon, zpoller, zsocket } from '../../src/index.ts'
import { itWithC } from '../helpers/tools.ts'
import { describeNetwork, type Host, useNetwork } from './network.ts'
import { Peer } from './peer.ts'

const PORT = 5670

describeNetwork('zbeacon', () => {
  let beacon: Zbeacon
  let peer: Peer | null

  const network = useNetwork(3)
  beforeEach(() => {
    peer = null
    beacon = zbeacon.new(PORT)
    zbeacon.setInterval(beacon, 50)
    zsocket.setRcvtimeo(zbeacon.socket(beacon), 30_000)
  })
  afterEach(async () => {
    zbeacon.destroy(beacon)
    await peer?.end()
  })

  const hosts: Record<string, () => Host> = {
    'the same host': () => network().hosts[0] ?? assert.fail(),
    'another host': () => network().hosts[1] ?? assert.fail(),
  }

  for (const [where, host] of Object.entries(hosts)) {
    it(`receives announcements from a C program on ${where}`, async () => {
      peer = new Peer(host(), PORT, 'from C', 'nothing')
      assert.equal(await peer.waitForLine(), host().address)
      zbeacon.noecho(beacon)
      zbeacon.publish(beacon, 'mine')
      zbeacon.subscribe(beacon, 'from')
      const expected = { address: host().address, data: Buffer.from('from C') }
      for (let count = 0; count < 3; count++) assert.deepEqual(zbeacon.recv(beacon), expected)
    })

    it(`sends announcements to a C program on ${where}`, async () => {
      peer = new Peer(host(), PORT, '', 'ZRE')
      assert.equal(await peer.waitForLine(), host().address)
      zbeacon.publish(beacon, Buffer.from('ZRE\x01\x00\xff', 'latin1'))
      for (let count = 0; count < 3; count++) assert.equal(await peer.waitForLine(), '10.77.0.1 5A52450100FF')
    })
  }

  itWithC('exchanges announcements with several C programs at once', async () => {
    const peers = network().hosts.map((each) => new Peer(each, PORT, `from ${each.address}`, 'mine'))
    try {
      for (const each of peers) await each.waitForLine()
      zbeacon.publish(beacon, 'mine')
      zbeacon.subscribe(beacon, 'from')
      const missing = new Set(network().hosts.map(({ address }) => address))
      const poller = zpoller.new(zbeacon.socket(beacon))
      while (missing.size > 0 && zpoller.wait(poller, 30_000)) {
        const { address, data } = zbeacon.recv(beacon) ?? assert.fail()
        assert.equal(String(data), `from ${address}`)
        missing.delete(address)
      }
      zpoller.destroy(poller)
      assert.deepEqual([...missing], [])
      for (const each of peers) assert.equal(await each.waitForLine(), '10.77.0.1 6D696E65')
    } finally {
      for (const each of peers) await each.end()
    }
  })
})
