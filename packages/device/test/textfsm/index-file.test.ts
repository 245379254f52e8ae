import { deepEqual, throws } from 'node:assert/strict'
import { TemplateIndex } from '../../src/textfsm/index-file.ts'

const index = new TemplateIndex(
  String.raw`# Comments, and empty lines, are skipped

Template, Hostname, Platform, Command
ports-status, .*, acme_os, sh[[ow]] po[[rts]] st[[atus]]
ports:ports-more, .*, acme_os, sh[[ow]] po[[rts]]( \d{1,2})?\s*$
core, core\d+, acme_os, sh[[ow]] v[[ersion]]
version, .*, acme_(os|xr), sh[[ow]] v[[ersion]]
upper, .*, acme_os, show Log
wrong, .*, acme_nt, sh(ow
`,
  'index',
)

describe('A template index', () => {
  const find = (command: string, platforms = ['acme_os'], hostname?: string) =>
    index.find({ platforms, command, ...(hostname === undefined ? {} : { hostname }) }).join()

  const cases: [string, string][] = [
    ['show ports status', 'ports-status'],
    ['sh po st', 'ports-status'],
    ['  Show   ports ', 'ports,ports-more'],
    ['show ports 12', 'ports,ports-more'],
    ['show port 123', ''],
    ['show log', 'upper'],
    ['show clock', ''],
  ]
  for (const [command, found] of cases)
    it(`finds ${found || 'nothing'} for "${command}"`, () => deepEqual(find(command), found))

  it('uses the first of the given platform names that appears in the index', () => {
    deepEqual(find('show version', ['acme', 'acme-xr', 'acme_os']), 'version')
  })

  it('matches the host name if one is given', () => {
    deepEqual(find('show version', ['acme_os'], 'core7'), 'core')
    deepEqual(find('show version', ['acme_os'], 'edge7'), 'version')
  })

  it('accepts the column Vendor as the platform', () => {
    const own = new TemplateIndex('Template, Vendor, Command\nclock, Acme, sh[[ow]] clock\n', 'index')
    deepEqual(own.find({ platforms: ['acme-os'], command: 'sh clock' }), ['clock'])
    deepEqual(own.find({ platforms: ['other'], command: 'sh clock' }), [])
  })

  it('with an error is rejected with the line number', () => {
    throws(() => find('show version', ['acme_nt']), { message: 'index:9: in sh(ow, a ( has no )' })
    const message = 'index:2: there is no column "platform"; the first line must name the columns'
    throws(() => new TemplateIndex('#\nTemplate, Command\n', 'index'), { name: 'InvalidTemplate', message })
  })
})
