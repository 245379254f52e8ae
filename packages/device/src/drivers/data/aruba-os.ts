import type { DriverData } from '../types.ts'
import { ciscoLikeRefusals, fileCommands, SAVE_COMMAND } from './failures.ts'
import { ciscoLikeRemarks } from './replies.ts'

/** Aruba wireless controllers. */
export const arubaOs: DriverData = {
  name: 'aruba-os',
  modes: {
    exec: {
      prompt: /\(%h\) ([*^]*\[[^\]]*\] ?)?[*^]?>$/,
      to: { privileged: { send: 'enable', secret: 'enable' } },
    },
    privileged: {
      prompt: /^\(%h\) ([*^]*\[[^\]]*\] ?)?[*^]?#$/,
      to: { exec: 'disable', config: 'configure terminal' },
    },
    config: { prompt: /\(%h\) ([*^]*\[[^\]]*\] )?[*^]?\(.+\) ?#$/, to: { privileged: 'end' } },
  },
  start: 'privileged',
  setUp: ['no paging'],
  refusals: [...ciscoLikeRefusals, /^(% Parse error|Error:)/],
  checks: [fileCommands, { command: SAVE_COMMAND, success: /Configuration Saved/i }],
  remarks: [...ciscoLikeRemarks, /^Saving Configuration/],
  configuration: {
    show: 'show running-config',
    save: 'write memory',
    refusals: [/^(% |Error)/],
    diff: false,
  },
  backup: {
    commands: ['show running-config'],
    end: /^end$/,
    volatile: [/^Building Configuration/i, /^controller config \d+/],
    // The password of a VRRP group
    secrets: [/(^ *authentication +)\S+(?= *$)/m],
  },
  detect: { command: 'show version', output: /^ArubaOS \(MODEL: Aruba(?!S\d)/m },
}
