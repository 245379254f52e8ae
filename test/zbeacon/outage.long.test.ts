import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { zbeacon, zsocket } from '../../src/index.ts'
import { describePatched } from '../helpers/patched.ts'
import { describeNetwork, plugIn, unplug, useNetwork } from './network.ts'

const PORT = 9999
const BRIDGE_ADDRESS = '198.51.100.1'
const TIMEOUT_MS = 50_000

describeNetwork('zbeacon on a host that also has a bridge', () => {
  describePatched('after an outage', () => {
    const network = useNetwork()

    it('moves to the bridge, and returns to its interface', () => {
      const host = network().hosts[0] ?? assert.fail()
      const ip = (command: string) => execFileSync('ip', ['-n', host.name, ...command.split(' ')])
      ip('link add docker0 type veth peer name container')
      ip(`address add ${BRIDGE_ADDRESS}/24 broadcast + dev docker0`)
      for (const name of ['docker0', 'container']) ip(`link set ${name} up`)

      using listener = zbeacon.new(PORT)
      zbeacon.subscribe(listener)
      zsocket.setRcvtimeo(zbeacon.socket(listener), TIMEOUT_MS)
      const waitForSender = (address: string): void => {
        const deadline = performance.now() + TIMEOUT_MS
        while (zbeacon.recv(listener)?.address !== address)
          assert.ok(performance.now() < deadline, `no beacon from ${address}`)
      }

      using beacon = zbeacon.new(PORT)
      zbeacon.setInterval(beacon, 10)
      zbeacon.publish(beacon, 'here')
      for (let outage = 0; outage < 2; outage++) {
        waitForSender(host.address)
        unplug(host)
        waitForSender(BRIDGE_ADDRESS)
        plugIn(host)
      }
      waitForSender(host.address)
    })
  })
})
