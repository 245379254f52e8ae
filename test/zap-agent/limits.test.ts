import assert from 'node:assert/strict'
import { RateLimit } from '../../src/zap-agent/limits.ts'

describe('a rate limit', () => {
  const cases: [what: string, one: string, same: string, other: string][] = [
    ['an IPv6 network', '2001:db8::1', '2001:db8:0:0:ffff::2', '2001:db8:0:1::1'],
    ['an IPv4 address', '::ffff:192.0.2.1', '192.0.2.1', '192.0.2.2'],
    ['a network on one interface', 'fe80::1%eth0', 'fe80::2%eth0', 'fe80::1%eth1'],
    ['an IPC user', 'localhost:1000:1000:7', 'localhost:1000:1000:8', 'localhost:1001:1001:7'],
    ['any other address string', 'localhost', 'localhost', 'nonsense'],
  ]
  for (const [what, one, same, other] of cases) {
    it(`is shared by all clients of ${what}`, () => {
      const limit = new RateLimit(1)
      assert.deepEqual(
        [one, same, other].map((each) => limit.tryAcquire(each, 0)),
        [true, false, true],
      )
      assert.ok(limit.tryAcquire(same, 1000))
    })
  }
})
