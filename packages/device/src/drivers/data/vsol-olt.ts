import type { DriverData } from '../types.ts'
import { ciscoLikeRefusals, fileCommands } from './failures.ts'
import { iosModes } from './ios-modes.ts'
import { ciscoLikeRemarks } from './replies.ts'

/** V-SOL OLTs. Most of their commands work only in the mode `config`. */
export const vsolOlt: DriverData = {
  name: 'vsol-olt',
  aliases: ['vsololt'],
  modes: iosModes,
  start: 'privileged',
  refusals: ciscoLikeRefusals,
  logs: [/^\d{4}\/\d\d\/\d\d \d\d:\d\d:\d\d {2,}\S/],
  checks: [fileCommands],
  remarks: [...ciscoLikeRemarks, /^(\[OK\]|Configuration saved)/],
  configuration: {
    show: 'show running-config',
    save: 'write',
    saveIn: 'config',
    refusals: [/^% /],
    diff: false,
  },
  backup: {
    mode: 'config',
    commands: ['show running-config'],
    volatile: [/^Current configuration:/],
    secrets: [/(\b(?:admin|user)_control enable \S+ )\S+/],
  },
  detect: { command: 'show version', output: /^ *Olt Device Model: +V\d/m },
}
