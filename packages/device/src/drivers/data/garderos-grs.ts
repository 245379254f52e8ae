import type { DriverData } from '../types.ts'
import { refusals } from './failures.ts'

/** Garderos routers. */
export const garderosGrs: DriverData = {
  name: 'garderos-grs',
  aliases: ['garderos'],
  modes: {
    exec: { prompt: '%h#', to: { config: 'configuration terminal' } },
    config: { prompt: /%h\([^)]+\)#$/, to: { exec: 'exit' } },
  },
  start: 'exec',
  refusals: [...refusals, /^No running configuration found/],
  remarks: [/^Set\.$/],
  checks: [
    { command: /^commit$/, success: /Values will be reloaded/ },
    { command: /^write startup/, success: /Values are persistently saved/ },
  ],
  configuration: {
    show: 'show configuration running',
    save: 'write startup-configuration',
    commit: 'commit',
    commitIn: 'exec',
    comment: '#',
    diff: false,
  },
  backup: { commands: ['show configuration running', 'show running-config'] },
}
