import { deepEqual, rejects } from 'node:assert/strict'
import { join } from 'node:path'
import { freshFolder } from '../../../../test/helpers/folder.ts'
import { type Device, device } from '../../src/index.ts'
import { fixedScript, itConcurrently, type Script, withScript } from '../bed/scripted.ts'

const XR = 'RP/0/RP0/CPU0:pe'
const SCRIPTS = {
  'cisco-xr': fixedScript(
    `${XR}#`,
    { bogus: "% Invalid input detected at '^' marker.", 'commit label bad': '% Failed to commit' },
    { configure: `${XR}(config)#`, config: `${XR}(config)#`, end: `${XR}#`, abort: `${XR}#` },
  ),
  junos: fixedScript(
    'ops@r1> ',
    { 'commit check': 'configuration check succeeds', commit: 'commit complete' },
    { configure: '[edit]\nops@r1# ', exit: 'ops@r1> ' },
  ),
  panos: fixedScript(
    'ops@fw> ',
    { commit: 'Configuration committed successfully', check: 'no' },
    { configure: '[edit]\nops@fw# ', exit: 'ops@fw> ' },
  ),
  'aruba-instant': fixedScript(
    'ap1# ',
    { 'commit apply': 'configuration committed.' },
    { configure: 'ap1 (config) # ', end: 'ap1# ' },
  ),
  vyos: fixedScript('ops@gw:~$ ', {}, { configure: '[edit]\nops@gw# ', exit: 'ops@gw:~$ ' }),
  ios: fixedScript('r1#', { write: '[OK]' }, { configure: 'r1(config)#', end: 'r1#' }),
} satisfies Record<string, Script>

type Step = string | ((host: Device) => Promise<unknown>)
type Case = readonly [driver: keyof typeof SCRIPTS, steps: readonly Step[], sent?: readonly string[]]

const REFUSAL = { name: 'DeviceError', delivered: false, message: /uncommitted.* Run "commit.*configure\(\)/ }

/** Runs the steps and then `save`, and checks the lines that `save` has sent. */
function checkSave(
  [driver, steps, sent = []]: Case,
  save: (host: Device) => Promise<unknown>,
): Promise<void> {
  return withScript(SCRIPTS[driver], { driver }, async ({ host, typed }) => {
    for (const step of steps) await (typeof step === 'string' ? host.run(step) : step(host))
    const before = typed.length
    await save(host)
    deepEqual(typed.slice(before), sent)
  })
}

describe('save() rejects, and sends nothing, after', () =>
  itConcurrently<Case>(
    {
      'a line on IOS XR': ['cisco-xr', [(host) => host.enter('config'), 'line']],
      'a line on VyOS': ['vyos', ['configure', 'line']],
      'a line that follows a commit': ['cisco-xr', ['configure', 'line', 'commit', 'line']],
      'a commit that has failed': ['cisco-xr', ['configure', 'line', 'commit label bad']],
      'a text whose commit has failed': ['cisco-xr', ['configure\nline\ncommit label bad']],
      'a text that has stopped before its commit': ['cisco-xr', ['configure\nline\nbogus\ncommit']],
      'a line for the top level': ['junos', ['configure', 'edit system', 'top set snmp location lab']],
      'a line for a higher level': ['junos', ['configure', 'edit system ntp', 'up 1 delete syslog']],
      'a mere check': ['junos', ['configure', 'line', 'commit check']],
      'leaving the mode on PAN-OS': ['panos', ['configure', 'line', (host) => host.enter('exec')]],
      'a text that leaves the mode on PAN-OS': ['panos', ['configure\nline\nexit']],
      'closing the session on PAN-OS': ['panos', ['configure', 'line', (host) => host.close()]],
      'leaving the mode on Aruba Instant': ['aruba-instant', ['configure', 'line', 'end']],
    },
    (each) => checkSave(each, (host) => rejects(host.save(), REFUSAL)),
  ))

describe('save() resolves after', () =>
  itConcurrently<Case>(
    {
      'a commit': ['cisco-xr', ['configure', 'line', 'commit']],
      'a commit with a comment': ['junos', ['configure', 'line', 'commit comment "ticket 7"']],
      'a commit in a text': ['cisco-xr', ['configure\nline\ncommit\nroot']],
      'a commit outside the mode': ['aruba-instant', ['configure', 'line', 'end', 'commit apply']],
      'a commit on VyOS': ['vyos', ['configure', 'line', 'commit', 'compare'], ['save']],
      'the commit of configure()': ['cisco-xr', ['configure', 'line', (host) => host.configure('next')]],
      'a discard': ['junos', ['configure', 'line', 'rollback 0']],
      'a discard without its number': ['junos', ['configure', 'line', 'rollback', 'exit']],
      'a commit or a move from a lower level': [
        'junos',
        ['configure', 'line', 'top commit', 'up 2', 'top edit a'],
      ],
      'a refused line': ['cisco-xr', ['config', 'bogus']],
      'lines that change nothing': [
        'junos',
        ['configure', '# note', 'edit system', 'up', 'top', 'show | compare', 'run ping r2', 'commit check'],
      ],
      'asking PAN-OS for changes': ['panos', ['configure', 'check pending-changes']],
      'leaving the mode on IOS XR, which can commit': ['cisco-xr', ['configure', 'line', 'end', 'configure']],
      'a new login': ['panos', ['configure', 'line', (host) => host.close(), (host) => host.open()]],
      'a line on IOS': ['ios', ['configure', 'line', 'end'], ['write memory']],
    },
    (each) => checkSave(each, (host) => host.save()),
  ))

describe('uncommitted lines', () => {
  const folder = freshFolder()
  const driver = 'cisco-xr'

  it('are saved after the commit that the error advises', () =>
    checkSave([driver, ['configure', 'line'], ['commit']], async (host) => {
      await rejects(host.save(), REFUSAL)
      await host('commit')
      await host.save()
    }))

  it('fail the save of a configure() without lines', () =>
    checkSave([driver, ['configure', 'line']], (host) =>
      rejects(host.configure([], { save: true }), REFUSAL),
    ))

  it('are reported as lost if the device has ended their session', () =>
    withScript(SCRIPTS[driver], { driver }, async ({ host, hangUp }) => {
      await host('configure\nline')
      await hangUp()
      await rejects(host.save(), { name: 'ConnectionLost', delivered: false })
    }))

  it('do not fail a replay', async () => {
    const file = join(folder(), 'transcript')
    await withScript(SCRIPTS[driver], { driver }, async ({ host }) => {
      host.record(file)
      await host('configure\nline')
    })
    await using replayed = device({ url: `replay://${file}`, driver })
    await replayed('configure\nline')
    await replayed.save()
  })
})
