import type { DriverData } from '../types.ts'
import { SAVE_COMMAND } from './failures.ts'
import { frrConfiguration, frrRemarks } from './frr-configuration.ts'
import { iosModes } from './ios-modes.ts'

/** FRRouting, by telnet to one of its daemons or in `vtysh`. */
export const frr: DriverData = {
  name: 'frr',
  aliases: ['frrouting', 'quagga', 'frr.frr.frr'],
  modes: iosModes,
  start: 'privileged',
  setUp: ['terminal length 0'],
  remarks: frrRemarks,
  configuration: frrConfiguration,
  checks: [
    {
      command: SAVE_COMMAND,
      success: /\[OK\]|[Cc]onfiguration saved to/,
      failure: /^(Can't |% )|\bfailed\b/,
    },
  ],
  backup: {
    commands: ['show running-config'],
    end: /^end$/,
    volatile: [/^(Building|Current) configuration/],
  },
  detect: { command: 'show version', output: /^(FRRouting|Quagga) \d/m },
}
