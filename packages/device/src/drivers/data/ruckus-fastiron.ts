import type { DriverData } from '../types.ts'
import { fileCommands } from './failures.ts'
import { ladder } from './ladder.ts'

/** ICX switches of Ruckus and Brocade. */
export const ruckusFastiron: DriverData = {
  name: 'ruckus-fastiron',
  aliases: ['fastiron', 'brocade_fastiron', 'icx', 'community.network.icx'],
  modes: ladder,
  start: 'privileged',
  setUp: ['skip-page-display'],
  refusals: [/^(Invalid input|Incomplete command|Ambiguous input|Unrecognized command|Error ?[-:])/i],
  checks: [fileCommands],
  configuration: {
    show: 'show running-config',
    save: 'write memory',
    refusals: [/^(Invalid input|Error\b)/i],
    diff: false,
  },
  backup: { commands: ['show running-config'], end: /^end$/, volatile: [/^Current configuration:/] },
  detect: { command: 'show version', output: /^ +HW: .*\b(ICX|FCX|FastIron)/m },
}
