import type { DriverData } from '../types.ts'
import { ciscoLikeRefusals, fileCommands } from './failures.ts'
import { ciscoLikeRemarks, percentLine, percentRefusal } from './replies.ts'

/** The timestamp that IOS XR prints before the reply to many commands. */
const TIMESTAMP = /^[A-Z][a-z]{2} [A-Z][a-z]{2} +\d+ [\d:.]+ \S+$/

/** Routers with Cisco IOS XR. */
export const ciscoXr: DriverData = {
  name: 'cisco-xr',
  aliases: ['cisco_xr', 'cisco_iosxr', 'iosxr', 'cisco.iosxr.iosxr'],
  modes: {
    exec: { prompt: '%h#', to: { config: 'configure terminal' } },
    // A long prompt omits the host name
    config: { prompt: /(%h\([^)]+|\(config[^)]*)\)#$/, to: { exec: 'end' } },
  },
  start: 'exec',
  setUp: ['terminal length 0', 'terminal width 512', 'terminal exec prompt no-timestamp'],
  rules: {
    uncommitted: { when: /^Uncommitted changes found.*:? ?$/, send: 'cancel', fail: 'CommandFailed' },
    // The device asks this if another session has committed in the meantime
    overtaken: { when: /proceed with this commit anyway\? \[no\]: ?$/, send: 'no', fail: 'CommandFailed' },
    unconfirmed: { when: /Do you wish to exit\? \[no\]: ?$/, send: 'no', fail: 'CommandFailed' },
  },
  refusals: ciscoLikeRefusals,
  checks: [
    fileCommands,
    { command: /^commit\b/, failure: /^% ?(Failed|Error|Cannot|Invalid|Commit)/i },
    { command: /^rollback configuration /, success: /successfully rolled back/i, failure: /^% |failed/ },
  ],
  remarks: [
    ...ciscoLikeRemarks,
    TIMESTAMP,
    /^% ?(No (modifications|configuration changes)|Confirming commit)/,
    /^(Loading|\d+ (bytes parsed|items committed) in|Updating|Updated Commit database|Committing)\b/,
  ],
  configuration: {
    show: 'show running-config',
    commit: 'commit',
    confirm: 'commit confirmed minutes %m',
    confirmsInMode: true,
    discard: 'abort',
    refusals: [percentRefusal, /show configuration failed/],
    likelyRefusals: [percentLine],
    grammar: { text: [/^banner [\w-]+ (\S)/] },
    diff: false,
  },
  backup: {
    commands: ['show running-config'],
    end: /^end$/,
    volatile: [
      TIMESTAMP,
      /^(Building configuration|!! (Last configuration change|No configuration change since))/,
    ],
  },
  detect: { command: 'show version', output: /^Cisco IOS XR Software/m },
}
