import { deepEqual, equal } from 'node:assert/strict'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { device } from '../../src/index.ts'
import { testFolder } from '../bed/folder.ts'
import { itNeeding } from '../bed/programs.ts'
import { fixedScript, itConcurrently, withScript } from '../bed/scripted.ts'

const IOS = 'Cisco IOS Software, C2960 Software, Version 15.0(2)'
const ASA = 'Cisco Adaptive Security Appliance Software Version 9.8(4)'

describe('detect(), using only read-only commands,', () => {
  const cases: Record<string, [driver: string, outputs: Record<string, string>]> = {
    'distinguishes IOS XR from IOS': ['cisco-xr', { 'show version': 'Cisco IOS XR Software, Version 7.3.2' }],
    'distinguishes Threat Defense from ASA': [
      'cisco-ftd',
      { 'show version': `Model   : Cisco Threat Defense\n${ASA}` },
    ],
    'identifies VRP by "display version"': [
      'huawei-vrp',
      { 'display version': 'Huawei Versatile Routing Platform Software' },
    ],
    'returns common for an unknown device': [
      'common',
      { 'show version': 'Acme OS 1, compatible with Cisco IOS Software' },
    ],
    'returns common if two drivers match': ['common', { 'show version': `${IOS}\nFRRouting 8.4` }],
  }
  itConcurrently(cases, ([driver, outputs]) =>
    withScript(fixedScript('r1#', outputs), {}, async ({ host, typed }) => {
      equal(await host.detect(), driver)
      deepEqual(
        typed.filter((line) => !/^(show |display |get |$)/.test(line)),
        [],
      )
    }),
  )

  itNeeding(['script'], 'identifies a shell as linux', async () => {
    await using host = device({ url: 'local:///bin/sh', driver: 'autodetect' })
    equal(await host.detect(), 'linux')
    equal((await host.run('false')).status, 1)
  })
})

describe("driver: 'autodetect'", () => {
  const { path, remove } = testFolder()
  after(remove)
  const router = fixedScript('r1#', { 'show version': IOS, 'show running-config': 'hostname r1\nend' })
  const replayed = (file: string) => device({ url: `replay://${file}`, driver: 'autodetect' })

  it('switches to the detected driver, both in the session and in its replay', async () => {
    const file = join(path, 'new.txt')
    await withScript(router, { driver: 'autodetect' }, async ({ host, typed }) => {
      host.record(file)
      equal(await host.backup(), 'hostname r1\nend')
      deepEqual(typed.slice(0, 3), ['', 'show version', 'terminal length 0'])
      equal(host.mode, 'privileged')
    })
    await using again = replayed(file)
    equal(await again.backup(), 'hostname r1\nend')
  })

  it('falls back to the common driver when replaying a transcript that has no detection commands', async () => {
    const file = join(path, 'old.txt')
    await withScript(router, {}, async ({ host }) => {
      host.record(file)
      await host('show version')
    })
    const untitled = join(path, 'untitled.txt')
    writeFileSync(untitled, readFileSync(file, 'utf8').replace(/^===.*\n/, ''))
    for (const each of [file, untitled]) {
      await using again = replayed(each)
      deepEqual([await again('show version'), again.mode], [IOS, 'exec'])
    }
  })
})

describe("detect() begins with the platform's own command at the prompt of", () =>
  itConcurrently(
    { 'an APC card': ['apc>', 'about'], RouterOS: ['[ops@r1] > ', '/system resource print'] },
    ([prompt = '', command]) =>
      withScript(fixedScript(prompt), {}, async ({ host, typed }) => {
        await host.detect()
        equal(typed.find(Boolean), command)
      }),
  ))
