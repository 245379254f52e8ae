import { deepEqual, equal } from 'node:assert/strict'
import type { Device } from '../../src/index.ts'
import { withScript } from '../bed/scripted.ts'

const IOS = ['version 15.2', 'hostname sw1', '!', 'interface Vlan1', ' shutdown', '!', 'end']
const LINK_DOWN = '*Jan  8 02:00:01.123: %LINK-3-UPDOWN: Interface Gi2/0/1, changed state to down'
const MANY = Array.from({ length: 12 }, () => `\n${LINK_DOWN}`)

function withConfiguration<T>(
  driver: string,
  lines: string[],
  work: (host: Device) => Promise<T>,
): Promise<T> {
  const reply = (line: string) => (line.includes('running-config') ? lines.join('\n') : '')
  return withScript({ prompt: 'sw1#', reply }, { driver }, ({ host }) => work(host))
}
const backUp = (driver: string, lines: string[]) => withConfiguration(driver, lines, (host) => host.backup())

describe('log messages in a configuration', () => {
  it('are removed from a backup, however many there are, even after its last line', async () => {
    equal(await backUp('cisco-ios', [...IOS.toSpliced(4, 0, ...MANY), LINK_DOWN]), IOS.join('\n'))
  })

  it('are removed if the command shows stored text', async () => {
    const lines = ['ASA Version 9.16(4)', 'hostname sw1', '!', ': end']
    const message = '%ASA-4-411002: Line protocol on Interface outside, changed state to down'
    equal(await backUp('cisco-asa', lines.toSpliced(2, 0, message)), await backUp('cisco-asa', lines))
  })

  it('are removed in the formats of other systems', async () => {
    const messages = [
      '25-May-2008 08:37:56 %AAA-I-CONNECT: New telnet connection for user ada',
      '2026 Jan  8 02:00:01 sw1 %$ VDC-1 %$ %ETHPORT-2-IF_DOWN: Interface Ethernet1/1 is down',
      'echo: system,error,critical login failure for user ada',
      'Message from syslogd@sw1 at Jan  8 02:00:01  ...\nsw1 fpc0 temperature alarm',
      '2026/01/08 02:00:01 BGP: [AAAAA-BBBBB] neighbor 192.0.2.1 Down',
      '2026-01-08 02:00:01.123 [INFO] bgpd: neighbor 192.0.2.1 Down',
      '*Jan  8 02:00:01.123: OSPF-1 HELLO Vl1: Send hello',
    ]
    equal(await backUp('cisco-ios', IOS.toSpliced(4, 0, ...messages)), IOS.join('\n'))
  })

  it('stay in a banner, as do settings that resemble them', async () => {
    const own = ['banner motd ^C', ...MANY, '^C', `! ${LINK_DOWN}`, '2026-01-08 02:00:01 changed by ada']
    const lines = IOS.toSpliced(2, 0, ...own)
    equal(await backUp('cisco-ios', lines), lines.join('\n'))
  })

  it('are not settings that diff() removes', async () => {
    const lines = IOS.toSpliced(4, 0, ...MANY)
    deepEqual(await withConfiguration('cisco-ios', lines, (host) => host.diff(IOS)), [])
  })
})
