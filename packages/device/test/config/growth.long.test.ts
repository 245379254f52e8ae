import { equal, ok, throws } from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { diff } from '../../src/config/configuration.ts'
import { findDriver } from '../../src/drivers/registry.ts'
import { template } from '../../src/index.ts'
import { testFolder } from '../bed/folder.ts'

const repeatLines = (count: number, line: (index: number) => string): string =>
  Array.from({ length: count }, (_, index) => line(index)).join('\n')

/** Eight times the input may take 24 times as long; quadratic time would be 64. */
function checkLinear(prepare: (count: number) => () => unknown, count: number): void {
  const cost = (work: () => unknown) => {
    const before = process.cpuUsage()
    work()
    const { user, system } = process.cpuUsage(before)
    return user + system
  }
  const [small = 0, large = 0] = [prepare(count / 8), prepare(count)].map(cost)
  ok(large < 24 * small + 300_000, `${small} µs, and ${large} µs for eight times as much`)
}

const bgp = (count: number) =>
  `router bgp 1\n${repeatLines(count, (n) => ` neighbor n${n} remote-as 2\n neighbor n${n} description a`)}`
const configurationPair =
  (line: (n: number, side: number) => string, start = '') =>
  (count: number) =>
    [0, 1].map((side) => start + repeatLines(count, (n) => line(side === 0 ? n : count - n, side)))

const shapes: readonly (readonly [string, string, (count: number) => string[]])[] = [
  ['neighbours are removed', 'ios', (count) => [bgp(count), bgp(count / 2)]],
  ['users change', 'ios', configurationPair((n, side) => `username u${n} secret 9 ${side}`)],
  ['numbered access lists change', 'ios', configurationPair((n, side) => `access-list ${n} permit ${side}`)],
  [
    'negated commands change',
    'nxos',
    configurationPair((n, side) => (side === 0 ? `no a ${n}` : `a ${n} b`)),
  ],
  ['an access list is reversed', 'eos', configurationPair((n) => ` permit ${n}`, 'ip access-list A\n')],
  [
    'interfaces are replaced',
    'ios',
    configurationPair((n, side) => `interface Vlan${n}.${side}\n vrf forwarding A`),
  ],
  [
    'firewall filter terms are reversed',
    'junos',
    configurationPair((n) => `set firewall filter F term t${n} then accept`),
  ],
]

describe('the running time of diff', () => {
  for (const [what, driver, make] of shapes)
    it(`is linear if ${what}`, () => {
      checkLinear((count) => {
        const [running = '', wanted = ''] = make(count)
        return () =>
          ok(diff(running, wanted, findDriver(driver).configuration ?? { show: '' }).length >= count / 2)
      }, 16_000)
    })

  it('is bounded, because ranges may expand to at most 500000 lines', () => {
    const wanted = repeatLines(10_000, () => 'vlan 1-4094')
    throws(() => diff('', wanted, findDriver('ios').configuration ?? { show: '' }), /more than 500000 lines/)
  })
})

describe('the running time of template()', () => {
  const { path, remove } = testFolder()
  after(remove)
  it('is linear in the number of lines', () => {
    checkLinear((count) => {
      const file = join(path, String(count))
      writeFileSync(
        file,
        repeatLines(count, (n) => `ip prefix-list \${name} seq ${n} deny any`),
      )
      return () => equal(template<{ name: string }>(file)({ name: 'A' }).length, count)
    }, 136_000)
  })
})
