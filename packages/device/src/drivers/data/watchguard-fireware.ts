import type { DriverData } from '../types.ts'
import { ciscoLikeRefusals } from './failures.ts'

/** WatchGuard firewalls. */
export const watchguardFireware: DriverData = {
  name: 'watchguard-fireware',
  aliases: ['fireware'],
  modes: {
    // The prompt ends with ">" or "#", depending on the account
    exec: { prompt: /%h(<[\w<>-]+>)?[>#]$/, to: { config: 'configure' } },
    config: { prompt: /%h(<[\w<>-]+>)?\([^)]+\)(<[\w<>-]+>)?#$/, to: { exec: 'exit' } },
  },
  refusals: ciscoLikeRefusals,
  configuration: { show: 'export config to console', autosave: true, refusals: [/^% ?Error/], diff: false },
  backup: { commands: ['export config to console'], end: /^<\/\w+>$/ },
}
