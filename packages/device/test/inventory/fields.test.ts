import { deepEqual, equal, match } from 'node:assert/strict'
import { join } from 'node:path'
import { Inventory } from '../../src/index.ts'
import { describeLogin, useInventoryFolder } from '../bed/inventories.ts'

describe('an inventory', () => {
  const { read, save } = useInventoryFolder()
  const readTable = (text: string) => Inventory.read(join(save({ 'hosts.csv': text }), 'hosts.csv'))

  it('prefers the parts of a URL to other fields, except to the driver', async () => {
    const { r1 } = await read({
      'hosts.csv': 'url,port,user,protocol,driver\nssh://ada@r1:22/junos,23,bob,telnet,ios',
    })
    equal(describeLogin(r1), 'ssh://ada@r1:22 cisco-ios')
  })

  const KEY = `SHA256:${'A'.repeat(43)}`

  for (const name of ['hostKey', 'host_key', 'Host Key'])
    it(`applies the column ${name}, and fails only a device with an invalid value`, async () => {
      const { r1, r2, r3, r4 } = await read({ 'a.csv': `name,${name}\nr1,\nr2,${KEY}\nr3,known\nr4,yes` })
      deepEqual([r1?.target.hostKey, r2?.target.hostKey, r3?.target.hostKey], [undefined, KEY, 'known'])
      match(describeLogin(r4), /a\.csv:5: hostKey is "yes", not 'new', 'known' or a fingerprint/)
    })

  it('applies a variable host_key only if it looks like a policy or a fingerprint', async () => {
    const values = [KEY, 'known', '/etc/ssh/key', '"{{ a | b }}"']
    const lines = values.map((value, index) => `r${index} host_key=${value}`)
    const entries = Object.values(await read({ 'a.ini': ['[web]', ...lines].join('\n') }))
    deepEqual(
      entries.map(({ target, error }) => error ?? target.hostKey),
      [KEY, 'known', undefined, undefined],
    )
    equal((await read({ 'hosts.yaml': `r1:\n  data:\n    host_key: ${KEY}` })).r1?.target.hostKey, KEY)
  })

  for (const [title, file, text, login] of [
    ['ssh_port', 'a.csv', 'host,ssh_port\nr1,2022.0', 'ssh://r1:2022 common'],
    ['sshPort', 'a.json', '[{ "host": "r1", "sshPort": 2022 }]', 'ssh://r1:2022 common'],
    ['port before ssh_port', 'a.csv', 'host,port,ssh_port\nr1,2201,22', 'ssh://r1:2201 common'],
    ['no ssh_port for telnet', 'a.csv', 'host,protocol,ssh_port\nr1,telnet,22', 'telnet://r1 common'],
    ["no ssh_port of Ansible's", 'a.ini', '[web]\nr1 ssh_port=2222', 'ssh://r1 common'],
    ['Device IP', 'a.csv', 'Hostname,Device IP\nr1,192.0.2.17', 'ssh://192.0.2.17 common'],
    ['EnableSecret', 'a.csv', 'host,EnableSecret\nr1,tulip', 'ssh://r1 common tulip'],
    ['EnablePassword', 'a.csv', 'host,EnablePassword\nr1,tulip', 'ssh://r1 common tulip'],
  ] as const)
    it(`uses ${title}`, async () => equal(describeLogin((await read({ [file]: text })).r1), login))

  it('keeps ssh_port in data, and hides fields whose names end with password or secret', async () => {
    const { r1 } = await read({ 'a.csv': 'host,ssh_port,AdminPassword,radiusSecret\nr1,22,tulip,rose' })
    deepEqual(r1?.data, {
      ssh_port: '22',
      adminpassword: { kind: 'secret' },
      radiussecret: { kind: 'secret' },
    })
  })

  it('is filtered by any field except the URL, the identity and secrets', async () => {
    const fields = {
      url: 'ssh://r1',
      identity: 'key',
      password: 'a',
      token: 'b',
      user: 'ada',
      port: '22',
      jump: 'gate',
      site: 'rome',
    }
    const inventory = await readTable(`${Object.keys(fields)}\n${Object.values(fields)}`)
    const unmatched = Object.entries(fields).filter(
      ([name, value]) => [...inventory.filter({ [name]: value })].length === 0,
    )
    deepEqual(
      unmatched.map(([name]) => name),
      ['url', 'identity', 'password', 'token'],
    )
  })

  it('omits empty fields from data', async () => {
    deepEqual((await read({ 'hosts.csv': 'name,rack,site\nr1,,rome' })).r1?.data, { site: 'rome' })
  })

  it('lists 20 warnings, and counts the rest', async () => {
    const { warnings } = await readTable(`name,site\nr1,rome\n${',oslo\n'.repeat(30)}`)
    deepEqual(warnings.slice(20), ['and 10 more'])
  })
})
