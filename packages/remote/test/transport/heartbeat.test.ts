import assert from 'node:assert/strict'
import { Dealer, Router } from 'czmq'
import { until } from '../../../../test/helpers/until.ts'
import { splitAddress, unpack } from '../../src/protocol/messages.ts'
import {
  parseRequestedInterval,
  resolveHeartbeat,
  toHeartbeatOptions,
} from '../../src/transport/heartbeat.ts'
import { useFixtures } from '../helpers/fixtures.ts'
import { TRANSPORTS } from '../helpers/transports.ts'
import { connectSilentClient } from './silent-client.ts'

describe('the heartbeat of a socket', () => {
  for (const [what, heartbeat, timeToLive] of [
    ['the sum of the interval and the timeout', { interval: 1000, timeout: 3000 }, 4000],
    ['longer than the interval, even if the timeout is shorter', { interval: 4000, timeout: 2000 }, 6000],
    ['at least 100 ms', { interval: 10, timeout: 30 }, 100],
    ['unlimited if it exceeds the protocol maximum', { interval: 1000, timeout: 3_600_000 }, 0],
    ['unlimited if there is no timeout', { interval: 1000, timeout: 0 }, 0],
  ] as const) {
    it(`gives peers a time to live that is ${what}`, () => {
      using socket = new Dealer(toHeartbeatOptions(heartbeat))
      assert.equal(socket.heartbeatTimeToLive, timeToLive)
      assert.deepEqual(
        [socket.heartbeatInterval, socket.heartbeatTimeout],
        [heartbeat.interval, heartbeat.timeout],
      )
    })
  }
})

describe('the option heartbeat', () => {
  const { context, daemon } = useFixtures()

  for (const [given, complete] of [
    [{ timeout: 8000 }, { interval: 1000, timeout: 8000 }],
    [{ interval: 250.5 }, { interval: 251, timeout: 3000 }],
    [{ timeout: Number.POSITIVE_INFINITY }, { interval: 1000, timeout: 0 }],
    [{ interval: Number.POSITIVE_INFINITY }, { interval: 0, timeout: 3000 }],
  ] as const)
    it(`fills in missing fields with defaults: ${Object.entries(given)}`, async () => {
      assert.deepEqual(resolveHeartbeat(given), complete)
      const service = await daemon({ heartbeat: given })
      service.provide('test.one', { get: () => 1 })
      const proxy = context({ heartbeat: given }).connect<{ get(): number }>(service.address, 'test.one')
      assert.equal(await proxy.get(), 1)
    })

  it('is rejected if its timeout is negative', () => {
    assert.throws(
      () => context({ heartbeat: { timeout: -1 } }),
      /'heartbeat.timeout' must be .* not negative/,
    )
  })
})

describe('the heartbeat interval that a client requests', () => {
  const { also, daemon } = useFixtures()

  it('is clamped, and ignored unless it is a positive number', () => {
    const asked = [5000, 0.5, 1e9, -1, '5000', null, undefined].map(parseRequestedInterval)
    assert.deepEqual(asked, [5000, 1, 10_000, 0, 0, 0, 0])
  })

  for (const [lease, interval] of [
    [60_000, 5000],
    [6000, 2000],
    [300, 1000],
  ] as const)
    it(`is ${interval} ms when a daemon registers with a lease of ${lease} ms`, async () => {
      using nameserver = new Router({ linger: 0 })
      const service = await daemon({ nameserver: await nameserver.bind('tcp://127.0.0.1:*'), lease })
      service.provide('test.one', { get: () => 1 })
      const { command, header } = unpack(splitAddress(await nameserver.receive())?.body ?? [])
      assert.deepEqual([command, header.heartbeat], ['HELLO', interval])
    })

  /** Counts the ZMTP heartbeats, or the session's own PINGs, since the welcome message. */
  const pings = ({ bytes }: { bytes: Buffer }, form: string): number =>
    bytes.toString('latin1').split('session_id')[1]?.split(form).length ?? 0

  for (const { name, options } of TRANSPORTS)
    it(`slows the daemon's heartbeats for that client only (${name})`, async () => {
      const form = name === 'direct' ? '\x04\x07\x04PING' : '\x01\x04PING'
      const { address } = await daemon({ ...options, heartbeat: { interval: 50, timeout: 60_000 } })
      const slow = await connectSilentClient(also, address, { heartbeat: 10_000 })
      await until(() => pings(slow, form) > 0)
      const usual = await connectSilentClient(also, address, {})
      await until(() => pings(usual, form) > 8)
      assert.ok(pings(slow, form) < 5)
    })
})
