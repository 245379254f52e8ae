import type { DriverData } from '../types.ts'

/** Routers of Garderos. */
export const garderosGrs: DriverData = {
  name: 'garderos-grs',
  aliases: ['garderos'],
  modes: {
    exec: { prompt: '%h#', to: { config: 'configuration terminal' } },
    config: { prompt: /%h\([^)]+\)#$/, to: { exec: 'exit' } },
  },
  start: 'exec',
  configuration: {
    show: 'show running-config',
    save: 'write startup-config',
    commit: 'commit',
    commitIn: 'exec',
    comment: '#',
    diff: false,
  },
  backup: { commands: ['show running-config'] },
}
