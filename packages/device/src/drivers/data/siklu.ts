import type { DriverData } from '../types.ts'

/** Siklu EtherHaul radios, which have a single mode. */
export const siklu: DriverData = {
  name: 'siklu',
  configuration: {
    show: 'copy running-configuration display',
    save: 'copy running-configuration startup-configuration',
    comment: '#',
    refusals: [/^% /],
    diff: false,
  },
  backup: { commands: ['copy running-configuration display'] },
}
