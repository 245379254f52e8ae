import { equal, rejects } from 'node:assert/strict'
import { fixedScript, withScript } from '../bed/scripted.ts'

describe('backup() on specific platforms', () => {
  for (const [driver, prompt, command, output, message] of [
    ['nxos', 'r1#', 'show running-config', 'The system is not ready.\nTry again later.', /not ready/],
    ['routeros', '[ops@r] > ', '/export show-sensitive', '#error exporting /ip pool\n/ip dns', /\/ip pool/],
    [
      'junos',
      'ops@r> ',
      'show configuration | display omit',
      'system { /* ACCESS-DENIED */ };\nsnmp {\n}',
      /system/,
    ],
  ] as const)
    it(`rejects if ${driver} reports that its output is incomplete`, () =>
      withScript(fixedScript(prompt, { [command]: output }), { driver }, ({ host }) =>
        rejects(host.backup(), { name: 'CommandFailed', message }),
      ))

  it('masks the VRRP authentication password on ArubaOS', () => {
    const text = 'vrrp 7\n  authentication Xyzzy\nend'
    return withScript(
      fixedScript('(c1) #', { 'show running-config': text }),
      { driver: 'aruba-os' },
      async ({ host }) => equal(await host.backup({ secrets: 'hide' }), text.replaceAll('Xyzzy', '<hidden>')),
    )
  })
})
