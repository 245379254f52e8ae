import type { DriverData } from '../types.ts'

/** OmniSwitch of Alcatel-Lucent Enterprise. It has one mode. */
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
