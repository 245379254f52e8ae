import { deepEqual, equal, match } from 'node:assert/strict'
import { useInventoryFolder } from '../bed/inventories.ts'

describe('a placeholder for an address', () => {
  const { read } = useInventoryFolder()
  const readCell = async (column: string, value: string, name = 'tablet1') => {
    const entries = await read({ 'hosts.csv': `Name,${column}\ntill1,192.0.2.1\n${name},${value}\n` })
    return entries[name]?.error?.message ?? entries[name]?.target.url ?? ''
  }

  for (const column of ['IP Address', 'IP', 'Host', 'url', 'jump'])
    it(`is an error of its device in the column ${column}`, async () => {
      for (const word of ['DHCP', 'TBD', 'tbd', 'N/A', '#N/A', 'none', '-', '???', 'x.x.x.x', 'k.A.'])
        match(await readCell(column, word), /hosts\.csv:3: .* is not an address/, word)
    })

  it('includes further words in a column of IP addresses, unless they name the device', async () => {
    for (const word of ['dhcp', 'static', 'auto', '0.0.0.0']) {
      const entries = await read({ 'hosts.csv': `Hostname,Management IP\na,192.0.2.1\nb,${word}\n` })
      match(entries.b?.error?.message ?? '', /in management_ip is not an address/, word)
    }
    equal(await readCell('IP Address', 'DHCP', 'dhcp'), 'ssh://DHCP')
  })

  it('is not a host that is written as the error advises, or in another usual way', async () => {
    const [, advised = ''] = /write (\S+)$/.exec(await readCell('IP Address', 'dhcp')) ?? []
    equal(await readCell('IP Address', advised), 'ssh://dhcp')
    for (const host of ['dhcp.example.org', 'sw1', 'localhost', 'ada@nas', 'nas', 'core-switch'])
      equal(await readCell('IP Address', host), `ssh://${host}`)
    for (const host of ['dhcp', 'nas', '0.0.0.0']) equal(await readCell('Host', host), `ssh://${host}`)
  })

  it('is an error in any language if it cannot be a host', async () => {
    for (const remark of ['à définir', '未定', 'not assigned'])
      match(
        await readCell('IP Address', remark),
        /hosts\.csv:3: The host is not a name or an address/,
        remark,
      )
  })

  it("is not a host name in netmiko's ip", async () => {
    const { core, spare } = await read({ 'lab.yml': 'core: { ip: router }\nspare: { ip: TBD }' })
    deepEqual([core?.target.url, spare?.error?.name], ['ssh://router', 'InvalidInventory'])
  })
})
