import type { DriverData } from '../types.ts'
import { ciscoNxosGrammar } from './cisco-nxos-grammar.ts'
import { ciscoLikeRefusals, fileCommands, SAVE_COMMAND } from './failures.ts'
import { iosModes } from './ios-modes.ts'
import { ciscoLikeRemarks, plainRefusal } from './replies.ts'

/** Switches with Cisco NX-OS. */
export const ciscoNxos: DriverData = {
  name: 'cisco-nxos',
  aliases: ['cisco_nxos', 'nxos', 'cisco.nxos.nxos'],
  modes: iosModes,
  start: 'privileged',
  setUp: ['terminal length 0', 'terminal width 511'],
  remarks: [
    ...ciscoLikeRemarks,
    /^\[#* *\] +\d+%/,
    /^(Copy complete|Edge port type \(portfast\) has been configured.*(\n .*)?)/i,
    /^Warning: edge port type \(portfast\) should only.*(\n .*)?(\n .*)?(\n .*)?(\n .*)?/i,
  ],
  configuration: {
    show: 'show running-config',
    save: 'copy running-config startup-config',
    refusals: [
      /^% /,
      plainRefusal,
      /^No corresponding .* configured|please specify sequence number|user not present|configuration not allowed/i,
      /^Baud rate of console should be|' +returned error code: ?\d/i,
    ],
    grammar: ciscoNxosGrammar,
  },
  refusals: ciscoLikeRefusals,
  checks: [
    fileCommands,
    { command: SAVE_COMMAND, success: /Copy complete|\] 100%/ },
    {
      command: /^(rollback running|conf\w* replace (?!.*\b(show-patch|verify-only)|commit|abort))/,
      success: /completed successfully|patch is empty/i,
      failure: /^ERROR|^(Rollback|Verification|Configure replace) failed/i,
    },
  ],
  backup: {
    commands: ['show running-config'],
    volatile: [/^!(Time:|Running configuration last done|No configuration change since)/],
  },
  detect: { command: 'show version', output: /^Cisco Nexus Operating System/m },
  transfer: { checksum: { command: 'show file %f md5sum', algorithm: 'md5' } },
}
