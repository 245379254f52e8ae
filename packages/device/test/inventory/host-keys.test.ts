import { deepEqual } from 'node:assert/strict'
import { homedir } from 'node:os'
import type { Entry, Place } from '../../src/index.ts'
import { useInventoryFolder } from '../bed/inventories.ts'

const FINGERPRINT = `SHA256:${'a'.repeat(43)}` as const

const checkOf = (place: Place | undefined) => [place?.hostKey, place?.knownHosts]
const checksOf = (entries: Record<string, Entry>) =>
  Object.values(entries).map(({ target, error }) => error ?? checkOf(target))

describe("an inventory's check of host keys", () => {
  const { read } = useInventoryFolder()
  const toAnsible = (...hosts: string[]) => ({
    'hosts.ini': hosts.map((args, at) => `r${at} ansible_ssh_common_args='${args}'`).join('\n'),
  })

  it("is read from Ansible's ssh arguments, unless they turn it off", async () => {
    const files = toAnsible(
      '-o StrictHostKeyChecking=yes',
      '-o StrictHostKeyChecking=yes -o UserKnownHostsFile=/keys',
      '-o StrictHostKeyChecking=accept-new -o UserKnownHostsFile=/keys',
      '-o StrictHostKeyChecking=no -o UserKnownHostsFile=/keys',
      '-o UserKnownHostsFile=/dev/null',
      '-o UserKnownHostsFile=none',
      '-o StrictHostKeyChecking=yes -o "UserKnownHostsFile=/keys ~/more"',
      '-o StrictHostKeyChecking=yes -o "UserKnownHostsFile=/dev/null /keys"',
    )
    deepEqual(checksOf(await read(files)), [
      ['known', undefined],
      ['known', '/keys'],
      [undefined, '/keys'],
      [undefined, undefined],
      [undefined, undefined],
      [undefined, undefined],
      ['known', ['/keys', `${homedir()}/more`]],
      ['known', '/keys'],
    ])
  })

  const cases: readonly (readonly [plugin: string, options: string, expected: unknown[]])[] = [
    ['netmiko', 'ssh_strict: true', ['known', undefined]],
    ['netmiko', 'ssh_strict: True, alt_key_file: /keys', ['known', '/keys']],
    [
      'netmiko',
      'ssh_strict: true, alt_key_file: /keys, system_host_keys: true',
      ['known', ['/keys', `${homedir()}/.ssh/known_hosts`]],
    ],
    ['netmiko', 'ssh_strict: false, alt_key_file: /keys', [undefined, undefined]],
    ['scrapli', 'auth_strict_key: true, ssh_known_hosts_file: /keys', ['known', '/keys']],
    ['scrapli', 'auth_strict_key: true, ssh_known_hosts_file: true', ['known', undefined]],
    ['scrapli', 'auth_strict_key: false, ssh_known_hosts_file: /keys', [undefined, undefined]],
  ]
  for (const [plugin, options, expected] of cases)
    it(`is read from a list and from nornir's extras: ${options}`, async () => {
      const list = await read({ 'lab.yml': `r1: { host: r1, ${options} }` })
      const nornir = await read({
        'hosts.yaml': 'r1: { hostname: r1 }',
        'defaults.yaml': `connection_options: { ${plugin}: { extras: { ${options} } } }`,
      })
      deepEqual([...checksOf(list), ...checksOf(nornir)], [expected, expected])
    })

  it("yields to the device's own hostKey, and to a fingerprint in the defaults", async () => {
    const files = { 'hosts.csv': 'name,ssh_strict,host_key\nr1,TRUE,new\nr2,TRUE,' }
    deepEqual(checksOf(await read(files, { defaults: { hostKey: 'new' } })), [
      ['new', undefined],
      ['known', undefined],
    ])
    deepEqual(checksOf(await read(files, { defaults: { hostKey: FINGERPRINT } })), [
      ['new', undefined],
      [FINGERPRINT, undefined],
    ])
  })

  it('does not apply to jump hosts', async () => {
    const { r0 } = await read(toAnsible('-J gate -o StrictHostKeyChecking=yes -o UserKnownHostsFile=/keys'))
    deepEqual(r0?.target.jump, [{ url: 'ssh://gate', driver: 'common' }])
  })
})
