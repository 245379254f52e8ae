import { deepEqual } from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { device, Inventory } from '../../src/index.ts'
import { type Box, startBox } from '../bed/box.ts'
import { testFolder } from '../bed/folder.ts'

describe("rows() selects the TextFSM templates by the user's platform name:", () => {
  const { path, remove } = testFolder()
  const { NTC_TEMPLATES_DIR } = process.env
  const known = ['ruckus_fastiron', 'brocade_fastiron', 'extreme_exos', 'cisco_ios', 'cisco_wlc_ssh']
  let box: Box
  before(async () => {
    box = await startBox({ prompt: 'sw1#' })
    for (const name of known)
      writeFileSync(join(path, name), `Value ${name} (\\d)\n\nStart\n  ^Version \${${name}} -> Record\n`)
    writeFileSync(
      join(path, 'index'),
      ['Template, Platform, Command', ...known.map((name) => `${name}, ${name}, version`)].join('\n'),
    )
    process.env.NTC_TEMPLATES_DIR = path
  })
  after(async () => {
    if (NTC_TEMPLATES_DIR === undefined) delete process.env.NTC_TEMPLATES_DIR
    else process.env.NTC_TEMPLATES_DIR = NTC_TEMPLATES_DIR
    await box.stop()
    remove()
  })

  const expected = { brocade_fastiron: 1, Extreme_EXOS_telnet: 2, cisco_xe: 3, cisco_wlc: 4 }
  for (const [name, index] of Object.entries(expected))
    it(name, async () => {
      const url = `telnet://127.0.0.1:${box.port}`
      writeFileSync(join(path, 'hosts.csv'), `name,url,device_type\nsw1,${url},${name}\n`)
      const read = await Inventory.read(join(path, 'hosts.csv'))
      const given = Inventory.of([{ url, name: 'sw1' }], { defaults: { driver: name } })
      const rows = [device(`${url}/${name}`), read.get('sw1'), given.get('sw1')].map(async (host) =>
        (await host.run('version').finally(() => host.close())).rows(),
      )
      deepEqual(await Promise.all(rows), Array(3).fill([{ [known[index] ?? '']: '1' }]))
    })
})
