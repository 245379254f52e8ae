import { deepEqual, equal, match, rejects } from 'node:assert/strict'
import { join } from 'node:path'
import { type Device, device } from '../../src/index.ts'

const TRANSCRIPTS = join(import.meta.dirname, '../transcripts')

/**
 * Transcripts written from vendor documentation. They show that a driver matches the documentation, not a
 * real device.
 */
describe('replaying a handwritten transcript', () => {
  const opened: Device[] = []
  afterEach(async () => {
    await Promise.all(opened.splice(0).map((each) => each.close()))
  })
  const play = (file: string, driver: string): Device => {
    const made = device({ url: `replay://${join(TRANSCRIPTS, `${file}.txt`)}`, driver })
    opened.push(made)
    return made
  }

  it('changes modes on Cisco IOS', async () => {
    const sw1 = play('cisco-ios', 'cisco-ios')
    equal(await sw1('show running-config | include hostname'), 'hostname sw1')
    equal(sw1.mode, 'privileged')
    equal((await sw1('show ip interface brief')).split('\n').length, 4)
    await sw1.enter('config')
    equal(await sw1('vlan 42\nname guests'), '')
    equal(sw1.mode, 'config')
    await rejects(sw1('nmae guests'), { name: 'CommandFailed', message: /% Invalid input detected/ })
    await sw1.enter('privileged')
    await rejects(sw1('show vlans'), { name: 'CommandFailed' })
    match(
      await sw1('copy running-config startup-config', { answers: [[/filename .*\? $/, '']] }),
      /Building configuration\.\.\.\n\[OK\]$/,
    )
    equal((await sw1.run('exit')).text, '')
    equal(sw1.mode, null)
  })

  it('times out at an unanswered question on Cisco IOS', async () => {
    const sw1 = play('cisco-ios', 'cisco-ios')
    await rejects(sw1('reload', { timeout: 300 }), { name: 'Timeout', screen: /\[confirm\]$/ })
  })

  it('returns paged output without the pager lines on Cisco IOS', async () => {
    const version = await play('cisco-ios', 'common')('show version')
    deepEqual(version.split('\n').length, 3)
    match(version, /^Cisco IOS .*\nsw1 uptime .*\nConfiguration register is 0xF$/)
  })

  it('changes modes on Junos', async () => {
    const mx1 = play('junos', 'junos')
    match(await mx1('show system uptime'), /^Current time: .*\nSystem booted: .* ago\)$/)
    equal(mx1.mode, 'exec')
    await rejects(mx1('show foo'), { name: 'CommandFailed', message: /syntax error/ })
    await mx1.enter('config')
    equal(await mx1('set system host-name mx1\nedit interfaces'), '')
    equal(await mx1('show ge-0/0/0'), 'description uplink;')
    await rejects(mx1('top\nset system foo'), { name: 'CommandFailed', message: /syntax error/ })
    equal(await mx1('commit'), 'commit complete')
    await mx1.enter('exec')
    equal(mx1.mode, 'exec')
  })
})
