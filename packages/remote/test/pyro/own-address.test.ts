import assert from 'node:assert/strict'
import type { Socket } from 'node:net'
import { networkInterfaces } from 'node:os'
import { isRemote } from '../../src/pyro/calling/dial.ts'

const isRemotePeer = (remoteAddress: string, localAddress: string): boolean =>
  isRemote({ remoteAddress, localAddress } as Socket)

describe('a Pyro peer', () => {
  it('counts as local if its address belongs to any network interface of this machine', () => {
    assert.equal(isRemotePeer('192.0.2.7', '192.0.2.7'), false)
    assert.equal(isRemotePeer('192.0.2.8', '192.0.2.7'), true)
    for (const { address, family } of Object.values(networkInterfaces()).flatMap((each = []) => each))
      assert.equal(isRemotePeer(family === 'IPv4' ? `::ffff:${address}` : address, '192.0.2.7'), false)
  })
})
