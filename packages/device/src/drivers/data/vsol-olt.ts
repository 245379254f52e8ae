import type { DriverData } from '../types.ts'
import { ciscoLikeRefusals, fileCommands } from './failures.ts'
import { ladder } from './ladder.ts'

/** OLTs of V-SOL. Most of their commands work only in the mode `config`. */
export const vsolOlt: DriverData = {
  name: 'vsol-olt',
  aliases: ['vsololt'],
  modes: ladder,
  start: 'privileged',
  refusals: ciscoLikeRefusals,
  checks: [fileCommands],
  configuration: {
    show: 'show running-config',
    save: 'write',
    saveIn: 'config',
    refusals: [/^% /],
    diff: false,
  },
  backup: { mode: 'config', commands: ['show running-config'], volatile: [/^Current configuration:/] },
  detect: { command: 'show version', output: /^ *Olt Device Model: +V\d/m },
}
