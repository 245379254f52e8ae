import { deepEqual, throws } from 'node:assert/strict'
import { mkdirSync, utimesSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { freshFolder } from '../../../../test/helpers/folder.ts'
import { parseRows } from '../../src/textfsm/folder.ts'

const INDEX = 'Template, Platform, Command\nports:vlans, acme_os, sh[[ow]] ports\nlost, acme_os, show lost\n'
const PORTS = 'Value Key PORT (p\\d)\nValue STATE (up|down)\n\nStart\n  ^$PORT $STATE -> Record\n'
const VLANS = 'Value PORT (p\\d)\nValue VLAN (\\d+)\n\nStart\n  ^$VLAN: $PORT -> Record\n'
const OUTPUT = 'p1 up\np2 down\np3 up\n20: p2\n10: p1\n'

describe('parseRows', () => {
  const origin = { platforms: ['acme-os', 'acme_os'], command: 'sh ports' }
  const { NTC_TEMPLATES_DIR, NET_TEXTFSM } = process.env
  const folder = freshFolder()

  beforeEach(() => {
    mkdirSync(join(folder(), 'templates'))
    for (const [name, text] of Object.entries({ index: INDEX, ports: PORTS, vlans: VLANS }))
      writeFileSync(join(folder(), 'templates', name), text)
    process.env.NTC_TEMPLATES_DIR = folder()
    delete process.env.NET_TEXTFSM
  })
  afterEach(() => {
    for (const [name, value] of Object.entries({ NTC_TEMPLATES_DIR, NET_TEXTFSM })) {
      if (value === undefined) delete process.env[name]
      else process.env[name] = value
    }
  })

  it('joins the rows of several templates by their keys', () => {
    deepEqual(parseRows(OUTPUT, origin), [
      { port: 'p1', state: 'up', vlan: '10' },
      { port: 'p2', state: 'down', vlan: '20' },
      { port: 'p3', state: 'up', vlan: '' },
    ])
  })

  it('reads a template by name or path, even in UTF-16 with CRLF', () => {
    writeFileSync(
      join(folder(), 'templates/wide.textfsm'),
      `\ufeff${VLANS.replaceAll('\n', '\r\n')}`,
      'utf16le',
    )
    const expected = [
      { port: 'p2', vlan: '20' },
      { port: 'p1', vlan: '10' },
    ]
    for (const template of ['vlans', 'wide', 'wide.textfsm', join(folder(), 'templates/vlans')])
      deepEqual(parseRows(OUTPUT, origin, template), expected)
  })

  it('reads a template again when it has changed', () => {
    const file = join(folder(), 'templates/vlans')
    deepEqual(parseRows('10: p1', origin, file), [{ port: 'p1', vlan: '10' }])
    writeFileSync(file, VLANS.replaceAll('VLAN', 'ID'))
    utimesSync(file, 1, 1)
    deepEqual(parseRows('10: p1', origin, file), [{ port: 'p1', id: '10' }])
  })

  it('explains why a template cannot be found or read', () => {
    writeFileSync(join(folder(), 'templates/latin'), VLANS.replace('(p', '(\xfc'), 'latin1')
    throws(
      () => parseRows('', origin, 'latin'),
      /InvalidTemplate: .*latin cannot be read: line 1 is not UTF-8/,
    )
    const command = 'show clock'
    throws(
      () => parseRows('', { ...origin, command }),
      /index has no template for "show clock" on acme-os, acme_os\. Give/,
    )
    throws(
      () => parseRows('', { ...origin, command: 'show lost' }),
      /InvalidTemplate: .*lost cannot be read: ENOENT/,
    )
    throws(
      () => parseRows('', origin, 'lost'),
      /InvalidTemplate: There is no template lost: looked for .*templates\/lost$/,
    )
    process.env.NTC_TEMPLATES_DIR = join(folder(), 'none')
    throws(
      () => parseRows('', origin),
      /InvalidTemplate: There are no templates for TextFSM\. Set NTC_TEMPLATES_DIR/,
    )
  })
})
