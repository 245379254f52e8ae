import type { DriverData } from '../types.ts'
import { ciscoNxosGrammar } from './cisco-nxos-grammar.ts'
import { ciscoLikeRefusals, fileCommands, SAVE } from './failures.ts'
import { ladder } from './ladder.ts'

/** Switches with Cisco NX-OS. */
export const ciscoNxos: DriverData = {
  name: 'cisco-nxos',
  aliases: ['cisco_nxos', 'nxos', 'cisco.nxos.nxos'],
  modes: ladder,
  start: 'privileged',
  setUp: ['terminal length 0', 'terminal width 511'],
  configuration: {
    show: 'show running-config',
    save: 'copy running-config startup-config',
    refusals: [/^% /, /^ERROR: /],
    grammar: ciscoNxosGrammar,
  },
  refusals: ciscoLikeRefusals,
  checks: [fileCommands, { command: SAVE, success: /Copy complete|\] 100%/ }],
  backup: {
    commands: ['show running-config'],
    volatile: [/^!(Time:|Running configuration last done|No configuration change since)/],
  },
  detect: { command: 'show version', output: /^Cisco Nexus Operating System/m },
  transfer: { checksum: { command: 'show file %f md5sum', algorithm: 'md5' } },
}
