import type { DriverData } from '../types.ts'
import { ciscoLikeRefusals, fileCommands, SAVE_COMMAND } from './failures.ts'
import { iosModes } from './ios-modes.ts'
import { ciscoLikeRemarks } from './replies.ts'

/** Firewalls with Cisco ASA. */
export const ciscoAsa: DriverData = {
  name: 'cisco-asa',
  aliases: ['cisco_asa', 'asa', 'cisco.asa.asa'],
  modes: iosModes,
  start: 'privileged',
  setUp: ['terminal pager 0'],
  refusals: [...ciscoLikeRefusals, /^ERROR: /],
  checks: [fileCommands, { command: SAVE_COMMAND, success: /\[OK\]|bytes copied/ }],
  rules: {
    // The device asks about anonymous error reporting when configuration mode is first entered. "Ask later"
    // leaves the setting undecided
    reporting: { when: /\[Y\]es, \[N\]o, \[A\]sk later: ?$/, send: 'A' },
  },
  remarks: [...ciscoLikeRemarks, /^(INFO: |Cryptochecksum: )/],
  configuration: {
    show: 'show running-config',
    save: 'write memory',
    refusals: [/^ *ERROR: /i, /^Removing.* not allowed, it is being used/],
    diff: false,
  },
  backup: {
    // Only `more` shows tunnel keys, and only `show` works in a security context
    commands: ['more system:running-config', 'show running-config'],
    end: /^: ?end$/,
    volatile: [/^: Written by /],
  },
  detect: {
    command: 'show version',
    output: /^(?![\s\S]*Threat Defense)[\s\S]*Cisco Adaptive Security Appliance Software/,
  },
  transfer: { checksum: { command: 'verify /md5 %f', algorithm: 'md5' } },
}
