import assert from 'node:assert/strict'
import { AddressRules } from '../../src/zap/addresses.ts'

/** Rules in their order, with `+` for `allow` and `-` for `deny`, and the clients that pass and fail. */
const CASES: [rules: string[], passing: string[], failing: string[]][] = [
  [[], ['10.1.2.3', ''], []],
  [['-10.0.0.0/8'], ['11.0.0.1', '::1', ''], ['10.1.2.3', '::ffff:10.1.2.3']],
  [['+10.0.0.0/8', '-10.1.2.3'], ['10.1.2.4'], ['10.1.2.3', '11.0.0.1', '']],
  [['-10.1.2.3', '+10.0.0.0/8'], ['10.1.2.4'], ['10.1.2.3']],
  [['+10.9.9.9/8', '-10.128.0.0/9', '+10.128.0.1'], ['10.127.0.1', '10.128.0.1'], ['10.128.0.2']],
  [['+0.0.0.0/0', '-::ffff:10.1.2.3'], ['::ffff:10.1.2.4'], ['10.1.2.3', '::1']],
  [['+2001:db8::/32', '-2001:DB8:0::1'], ['2001:db8::2'], ['2001:db8::1']],
  [['+::/0'], ['::1'], ['10.1.2.3', '::ffff:10.1.2.3']],
  [['-10.1.2.3', '+10.1.2.3'], ['10.1.2.3'], ['10.1.2.4']],
  [['+10.1.2.3', '-10.1.2.3'], [], ['10.1.2.3', '10.1.2.4']],
  [['+fe80::/10', '-fe80::1%eth0'], ['fe80::1%eth1'], ['fe80::1%eth0']],
]

describe('AddressRules', () => {
  for (const [rules, passing, failing] of CASES)
    it(`lets the narrowest rule decide, or else the later: [${rules.join(' ')}]`, () => {
      const addresses = new AddressRules()
      for (const each of rules) addresses.add(each.startsWith('+') ? 'allow' : 'deny', each.slice(1))
      const passed = [...passing, ...failing].filter((each) => addresses.allows(each))
      assert.deepEqual(passed, passing)
    })
})
