import { deepEqual, equal, rejects } from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { freshFolder } from '../../../../test/helpers/folder.ts'
import { device } from '../../src/index.ts'
import { withShell } from '../bed/local-shell.ts'
import { describeNeeding } from '../bed/programs.ts'
import { fixedScript, withScript } from '../bed/scripted.ts'

const REFUSAL = {
  name: 'InvalidTemplate',
  message: /ends with " \?".* leave out the space/,
  delivered: false,
}

describe('a line that ends with " ?"', () => {
  const folder = freshFolder()

  for (const [driver, prompt] of Object.entries({ junos: 'ops@r1> ', common: 'r1#' }))
    it(`is not sent to a router, and neither are the other lines (${driver})`, () =>
      withScript(fixedScript(prompt), { driver }, async ({ host, typed }) => {
        await host.open()
        typed.length = 0
        for (const command of ['no router bgp 1 ?', 'show arp\nclear arp ? \nshow arp'])
          await rejects(host.run(command), REFUSAL)
        await host('description Who?')
        deepEqual(typed, ['description Who?'])
      }))

  it('is not sent to a router that an earlier line has reached', () =>
    withScript(fixedScript('r1>', {}, { enable: 'r1#' }), {}, async ({ host, typed }) => {
      await rejects(host('enable\nclear arp ?'), { message: /Only the lines before it/, delivered: true })
      deepEqual([typed.at(-1), host.mode !== null], ['enable', true])
    }))

  it('is sent to another kind of device', () =>
    withScript(fixedScript('projector>', { power: 'on' }), {}, async ({ host }) =>
      equal(await host('power ?'), 'on'),
    ))

  it('differs from a query and a bare "?"', () =>
    withScript(fixedScript('r1#'), {}, async ({ host, typed }) => {
      const commands = ['*IDN?', '?', ' ?']
      for (const each of commands) await host(each)
      deepEqual(typed.slice(-3), commands)
    }))

  it('is replayed from a transcript', async () => {
    const file = join(folder(), 'help.txt')
    const steps = ['< r1#', '> ', '< ', '< r1#', '> show ?', '< show ?', '< clock', '< r1#']
    writeFileSync(file, ['=== telnet://r1/common', ...steps].join('\n'))
    await using replayed = device(`replay://${file}`)
    equal(await replayed('show ?'), 'clock')
  })

  describeNeeding(['bash', 'script'], 'in a shell', () => {
    it('is sent', () => withShell('bash --norc', {}, async ({ host }) => equal(await host('echo ?'), '?')))
  })
})
