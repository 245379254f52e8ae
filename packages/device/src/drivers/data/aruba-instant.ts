import type { DriverData } from '../types.ts'
import { ciscoLikeRefusals } from './failures.ts'

/** Aruba access points without a controller. A commit also saves the configuration. */
export const arubaInstant: DriverData = {
  name: 'aruba-instant',
  modes: {
    privileged: { prompt: '%h#', to: { config: 'configure terminal' } },
    config: { prompt: /%h \(.+\) ?#$/, to: { privileged: 'end' } },
  },
  start: 'privileged',
  refusals: [...ciscoLikeRefusals, /^% Parse error/],
  checks: [{ command: /^commit apply/, success: /configuration committed/i }],
  remarks: [/^committing configuration/i],
  configuration: {
    show: 'show running-config',
    commit: 'commit apply',
    discard: 'commit revert',
    commitIn: 'privileged',
    refusals: [/^% /],
    diff: false,
  },
  backup: { commands: ['show running-config no-encrypt', 'show running-config'] },
  detect: { command: 'show version', output: /^ArubaOS \(MODEL: \d{3}[A-Z]{0,3}\)/m },
}
