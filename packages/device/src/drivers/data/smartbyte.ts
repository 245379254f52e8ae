import type { DriverData } from '../types.ts'
import { ciscoLikeRefusals, fileCommands } from './failures.ts'
import { iosModes } from './ios-modes.ts'
import { ciscoLikeRemarks } from './replies.ts'

/** SmartByte switches. They show their configuration in any mode. */
export const smartbyte: DriverData = {
  name: 'smartbyte',
  modes: iosModes,
  setUp: ['terminal length 0'],
  refusals: ciscoLikeRefusals,
  checks: [fileCommands],
  remarks: [...ciscoLikeRemarks, /^(\[OK\]|Configuration saved)/],
  configuration: {
    show: 'show running-config',
    save: 'write',
    saveIn: 'privileged',
    refusals: [/^% /],
    diff: false,
  },
  backup: { commands: ['show running-config'], end: /^end$/ },
  detect: { command: 'show version', output: /^ *Vendor oid: 56166$/m },
}
