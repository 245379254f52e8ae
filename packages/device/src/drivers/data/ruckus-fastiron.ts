import type { DriverData } from '../types.ts'
import { fileCommands } from './failures.ts'
import { iosModes } from './ios-modes.ts'
import { plainRefusal, warning } from './replies.ts'

/** Ruckus and Brocade ICX switches. */
export const ruckusFastiron: DriverData = {
  name: 'ruckus-fastiron',
  aliases: ['fastiron', 'brocade_fastiron', 'icx', 'community.network.icx'],
  modes: iosModes,
  start: 'privileged',
  setUp: ['skip-page-display'],
  refusals: [/^(Invalid input|Incomplete command|Ambiguous input|Unrecognized command|Error ?[-:])/i],
  checks: [fileCommands],
  remarks: [
    warning,
    /^(Added|Deleted) (un)?tagged port/,
    /^\.*(Write startup-config done|Flash Memory Write|Copy Done|Flash to Flash Done|There is no change to the configuration)/,
    /^\.+$/,
  ],
  configuration: {
    show: 'show running-config',
    save: 'write memory',
    refusals: [plainRefusal, /^(Flash access in progress|Already a http operation is in progress)|\bErrno\b/],
    diff: false,
  },
  backup: { commands: ['show running-config'], end: /^end$/, volatile: [/^Current configuration:/] },
  detect: { command: 'show version', output: /^ +HW: .*\b(ICX|FCX|FastIron)/m },
}
