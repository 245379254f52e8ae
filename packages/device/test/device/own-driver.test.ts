import { deepEqual, equal, rejects } from 'node:assert/strict'
import { type DriverData, driver, type Reply } from '../../src/index.ts'
import { fixedScript, type Script, withScript } from '../bed/scripted.ts'
import { captureWarnings } from '../bed/warnings.ts'

const OLT: DriverData = {
  name: 'olt-without-remarks',
  modes: {
    exec: { prompt: '%h>', to: { config: 'setup' } },
    config: { prompt: /%h\{[^}]*\}#$/, to: { exec: 'quit' } },
  },
  refusals: [/^Error/],
  checks: [{ command: /^store$/, success: /^Stored/ }],
  configuration: { show: 'list', save: 'store' },
}
const SCRIPT = fixedScript(
  'olt>',
  { vlan: 'OK', bogus: 'Error: unknown', store: 'Writing flash...\nStored' },
  { setup: 'olt{}#', quit: 'olt>' },
)
const verdictsOf = (replies: readonly Reply[]) =>
  replies.map(({ command, ok, unclear }) => [command, ok, unclear])

describe("a user's own driver", () => {
  before(() => {
    driver(OLT)
    driver({ name: 'olt-with-remarks', extends: OLT.name, remarks: [/^OK$/] })
  })

  it("answers the questions of its tearDown before the program's rules do", () => {
    driver({ name: 'logs-out', tearDown: ['logout'], rules: { keep: { when: /^Save/, send: 'n' } } })
    const answers: string[] = []
    const reply: Script['reply'] = async (line, { ask }) => {
      if (line !== '') answers.push(await ask('Sure [y/n]? '), await ask('Save [y/n]? '))
      return ''
    }
    return withScript({ prompt: 'sw1#', reply }, { driver: 'logs-out' }, async ({ host }) => {
      host.rules.set('confirm', { when: /\[y\/n\]\? $/, send: 'y' })
      await host('clear')
      await host.close()
      deepEqual(answers, ['y', 'y', 'y', 'n'])
    })
  })

  it('without remarks has unclear replies that are not ok, and warns of each', () =>
    withScript(SCRIPT, { driver: OLT.name }, async ({ host }) => {
      const warnings = await captureWarnings(async () => {
        const replies = await host.configure(['vlan 1', 'bogus', 'vlan 2'], {
          onError: 'continue',
          save: true,
        })
        deepEqual(verdictsOf(replies), [
          ['vlan 1', false, true],
          ['bogus', false, false],
          ['vlan 2', false, true],
          ['store', true, false],
        ])
        await host.configure('vlan 3')
      })
      equal(warnings.length, 3)
      await rejects(host.configure('vlan 4', { onUnclear: 'stop' }), /is unclear/)
    }))

  for (const method of ['configure', 'run'] as const)
    it(`has an unclear reply for each line from ${method}() whose characters the device drops`, () => {
      const echo: Script['echo'] = (line, console) => console.write(`${line.replace(/[^ -~]/g, '')}\n`)
      return withScript({ ...SCRIPT, echo }, { driver: 'olt-with-remarks' }, async ({ host }) => {
        if (method === 'run') await host.run('setup')
        const replies: Reply[] = []
        const counts: number[] = []
        for (const line of ['vlan 2 name Büro', 'vlan 3 name Küche', 'vlan 2 name Buero']) {
          const warnings = await captureWarnings(async () =>
            replies.push(...[await host[method](line)].flat()),
          )
          counts.push(warnings.filter((each) => each.includes('non-ASCII')).length)
        }
        // The caller of run() gets the reply, and judges it
        deepEqual(counts, method === 'configure' ? [1, 1, 0] : [0, 0, 0])
        deepEqual(verdictsOf(replies), [
          ['vlan 2 name Büro', false, true],
          ['vlan 3 name Küche', false, true],
          ['vlan 2 name Buero', true, false],
        ])
      })
    })

  it('accepts the replies that it declares as remarks', () =>
    withScript(SCRIPT, { driver: 'olt-with-remarks' }, async ({ host }) =>
      deepEqual(verdictsOf(await host.configure('vlan 1')), [['vlan 1', true, false]]),
    ))
})

describe('a driver that replaces its inherited modes', () => {
  const script = fixedScript('sw1#', { show: 'vlan 10\nend' }, { configure: 'sw1(config)#', end: 'sw1#' })
  const privileged = { prompt: '%h#' }

  it('can read without the mode config, but sends no configuration line', () => {
    driver({ name: 'reader', extends: 'cisco-ios', modes: { privileged } })
    return withScript(script, { driver: 'reader' }, async ({ host, typed }) => {
      equal(await host.backup(), 'vlan 10\nend')
      await rejects(host.configure('vlan 20'), { name: 'InvalidDriver', message: /Add that mode/ })
      equal(typed.includes('vlan 20'), false)
    })
  })

  it('sends lines once it has that mode', () => {
    const modes = {
      privileged: { ...privileged, to: { config: 'configure' } },
      config: { prompt: '%h(config)#', to: { privileged: 'end' } },
    }
    driver({ name: 'writer', extends: 'cisco-ios', modes })
    return withScript(script, { driver: 'writer' }, async ({ host, typed }) => {
      await host.configure('vlan 20')
      deepEqual(typed.slice(-3), ['configure', 'vlan 20', 'end'])
    })
  })

  it('sends lines in any mode if it has its own configuration', () => {
    driver({ name: 'flat', extends: 'cisco-ios', modes: { privileged }, configuration: { show: 'show' } })
    return withScript(script, { driver: 'flat' }, async ({ host, typed }) => {
      await host.configure('vlan 20')
      equal(typed.at(-1), 'vlan 20')
    })
  })
})
