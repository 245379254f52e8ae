import { deepEqual, equal, rejects } from 'node:assert/strict'
import { fixedScript, withScript } from '../bed/scripted.ts'
import { captureWarnings } from '../bed/warnings.ts'

const UNCLEAR = 'The moon is full'
const EOS_PROMPTS = { 'configure session': 'r1(config-s-a)#', abort: 'r1#', end: 'r1#' }
const VYOS_PROMPTS = { configure: '[edit]\nops@r1# ', exit: 'ops@r1:~$ ' }

describe('a change does not go on', () => {
  it("if the device refuses to show other users' changes", () => {
    const prompts = { configure: '[edit]\nops@fw# ', exit: 'ops@fw> ' }
    const script = fixedScript('ops@fw> ', { check: 'Invalid syntax.' }, prompts)
    return withScript(script, { driver: 'panos' }, async ({ host, typed }) => {
      await rejects(host.configure('line'), { name: 'CommandFailed', message: /No line was sent/ })
      deepEqual(typed.slice(-2), ['check pending-changes', 'exit'])
    })
  })

  it('to the save if an unclear commit has left its named candidate open', () =>
    withScript(
      fixedScript('r1#', { commit: UNCLEAR }, EOS_PROMPTS),
      { driver: 'eos' },
      async ({ host, typed }) => {
        await captureWarnings(() =>
          rejects(host.configure('line', { save: true }), /have not been committed/),
        )
        deepEqual(typed.slice(-2), ['commit', 'abort'])
      },
    ))

  it('to the save after an unclear confirmation, unless that is declared as a remark', () =>
    withScript(
      fixedScript('ops@r1:~$ ', { confirm: UNCLEAR }, VYOS_PROMPTS),
      { driver: 'vyos' },
      async ({ host, typed }) => {
        await host.configure('line', { confirm: 5 })
        await captureWarnings(() => rejects(host.confirm({ save: true }), /nothing was saved/))
        equal(typed.includes('save'), false)
        await host.confirm({ save: true, remarks: [/moon/] })
        equal(typed.includes('save'), true)
      },
    ))

  it('in a session that has refused to discard a failed change', () => {
    const outputs = { bogus: '% Invalid input', abort: '% This command is not authorized' }
    const script = fixedScript('r1#', outputs, { configure: 'r1(config)#', end: 'r1#' })
    return withScript(script, { driver: 'cisco-xr' }, async ({ host, typed }) => {
      await rejects(host.configure(['first', 'bogus']), /"bogus" failed.* also refused "abort"/)
      deepEqual([host.mode, typed.at(-1)], [null, 'abort'])
      await host.configure('second')
      deepEqual(typed.slice(-4), ['configure terminal', 'second', 'commit', 'end'])
    })
  })
})

describe('a change goes on', () => {
  it('to the save after an unclear commit that lets the session leave its candidate', () =>
    withScript(
      fixedScript('r1#', { commit: UNCLEAR }, { ...EOS_PROMPTS, commit: 'r1#' }),
      { driver: 'eos' },
      async ({ host, typed }) => {
        await captureWarnings(() => host.configure('line', { save: true }))
        equal(typed.at(-1), 'write memory')
      },
    ))
})
