import { deepEqual, equal, match, rejects } from 'node:assert/strict'
import { withShell } from '../bed/local-shell.ts'
import { describeNeeding } from '../bed/programs.ts'
import { fixedScript, type Script, withScript } from '../bed/scripted.ts'
import { captureWarnings } from '../bed/warnings.ts'

const WARNING = /ends with " \?".* run the line without .* interactive ssh or telnet client$/

describe('a command that ends with " ?"', () => {
  for (const driver of ['cisco-ios', 'common'])
    it(`is sent unchanged, and causes one warning (${driver})`, () =>
      withScript(fixedScript('r1#', { show: 'clock' }), { driver }, async ({ host, typed }) => {
        const warnings = await captureWarnings(async () => {
          equal(await host('show ?'), 'clock')
          await host('no neighbor 192.0.2.1 ?')
        })
        equal(warnings.length, 1)
        match(String(warnings), WARNING)
        deepEqual(typed.slice(-2), ['show ?', 'no neighbor 192.0.2.1 ?'])
      }))

  it('causes the warning in any line, and even if the call fails', () => {
    const script: Script = {
      prompt: 'r1#',
      reply: (line, console) => (line.includes('?') ? (console.end() ?? null) : undefined),
    }
    return withScript(script, {}, async ({ host }) => {
      const call = () => rejects(host('clear arp ? \nshow arp'), { name: 'ConnectionLost' })
      match(String(await captureWarnings(call)), WARNING)
    })
  })

  it('differs from a query and a bare "?", which cause no warning', () =>
    withScript(fixedScript('r1#'), {}, async ({ host }) => {
      deepEqual(await captureWarnings(() => Promise.all(['*IDN?', '?', ' ?'].map((each) => host(each)))), [])
    }))

  describeNeeding(['bash', 'script'], 'in a shell', () => {
    it('causes no warning', () =>
      withShell('bash --norc', {}, async ({ host }) => {
        deepEqual(await captureWarnings(async () => equal(await host('echo ?'), '?')), [])
      }))
  })
})
