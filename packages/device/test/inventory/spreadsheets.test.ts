import { deepEqual, doesNotMatch, equal, match } from 'node:assert/strict'
import { join } from 'node:path'
import { Inventory } from '../../src/index.ts'
import { useInventoryFolder } from '../bed/inventories.ts'

describe('a spreadsheet', () => {
  const { read, save } = useInventoryFolder()

  async function readRow(row: string): Promise<[urls: string[], warnings: string[]]> {
    const folder = save({ 'hosts.csv': `name,host,ports\nsw1,192.0.2.1,48\n${row}\n` })
    const inventory = await Inventory.read(join(folder, 'hosts.csv'))
    const urls = [...inventory].slice(1).map(({ target }) => target.url)
    return [urls, inventory.warnings.map((each) => each.slice(folder.length + 1))]
  }

  for (const row of ['Total,1,48', 'Subtotal,,48', 'GRAND TOTAL:,2,"1,048.50"', ',Total,48'])
    it(`has no device in the row ${row}`, async () =>
      deepEqual(await readRow(row), [[], ['hosts.csv:3: the row is a total, and is left out']]))

  for (const [row, url] of Object.entries({
    'sw2,,24': 'ssh://sw2',
    'total,192.168.100.200,8': 'ssh://192.168.100.200',
    'total,r1,8': 'ssh://r1',
  }))
    it(`has a device in the row ${row}`, async () => deepEqual(await readRow(row), [[url], []]))

  it('names the column that holds a role instead of a platform', async () => {
    const rows = 'sw1,switch\nr1,cisco_iso\nr2,junos'
    const { sw1, r1 } = await read({ 'hosts.csv': `name,device_type\n${rows}` })
    match(sw1?.error?.message ?? '', /"switch".* If the field device_type holds a role or model, rename that/)
    doesNotMatch(sw1?.error?.message ?? '', /Available drivers/)
    match(r1?.error?.message ?? '', /Did you mean "cisco.ios"/)

    const renamed = await read({ 'hosts.csv': `name,role\n${rows}` })
    equal(renamed.sw1?.target.driver, 'common')
  })
})
