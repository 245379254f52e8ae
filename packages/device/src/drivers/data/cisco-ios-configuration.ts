import type { Configuration } from '../../config/configuration.ts'
import { ciscoIosGrammar } from './cisco-ios-grammar.ts'

/** Cisco IOS and IOS XE. */
export const ciscoIosConfiguration: Configuration = {
  show: 'show running-config',
  save: 'write memory',
  // The first save after an upgrade asks this
  answers: [[/Overwrite the previous NVRAM configuration\? ?\[confirm\] ?$/, '']],
  refusals: [
    // All that begins so is an error, except messages of the log and these remarks
    /^%(?! ?([A-Z][\w-]*-\d-|Warning|Informational|Generating|Access VLAN|Only classful|Interface .* removed due to))/i,
    /^Command (rejected|authorization failed)/i,
  ],
  grammar: ciscoIosGrammar,
}
