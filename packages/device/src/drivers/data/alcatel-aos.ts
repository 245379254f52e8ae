import type { DriverData } from '../types.ts'

/** Alcatel-Lucent Enterprise OmniSwitch, which has a single mode. */
export const alcatelAos: DriverData = {
  name: 'alcatel-aos',
  refusals: [/^ERROR: /],
  remarks: [
    /^File \S+ replaced\.$/,
    /^This file may be overwritten if "takeover"/,
    /^(Please wait|Flash Synchronization process completed)/,
  ],
  configuration: {
    show: 'show configuration snapshot',
    save: 'write memory',
    refusals: [/^ERROR: /],
    diff: false,
  },
  backup: { commands: ['show configuration snapshot'] },
}
