import type { DriverData } from '../types.ts'
import { plainRefusal } from './replies.ts'

/** H3C and HPE routers and switches with Comware. */
export const hpComware: DriverData = {
  name: 'hp-comware',
  aliases: ['hp_comware', 'comware', 'h3c_comware'],
  modes: {
    exec: { prompt: '<%h>', to: { config: 'system-view' } },
    config: { prompt: /\[%h(-[^\]]*)?\]$/, to: { exec: 'return' } },
  },
  start: 'exec',
  setUp: ['screen-length disable'],
  refusals: [/^ *% ?(Unrecognized|Incomplete|Ambiguous|Too many|Wrong) /],
  checks: [{ command: /^save\b/, success: /successfully/i, failure: /\b(failed|can't|cannot)\b/i }],
  remarks: [
    /^ *(Validating file|The current configuration will be (saved|written)|Slot \d+:$|Chassis \d+ Slot \d+:$)/,
    /^ *(New local user added|Please input banner content)/,
    /^ *Please wait\.* ?Done/,
  ],
  configuration: {
    show: 'display current-configuration',
    save: 'save force',
    comment: '#',
    refusals: [
      /^ *(% |Error: |Failed to |Permission denied)/,
      plainRefusal,
      /\boverlaps with\b|^ *(Operation failed|This operation is not supported)/,
    ],
    grammar: { text: [/^header \w+ (\S)/] },
    diff: false,
  },
  backup: { commands: ['display current-configuration'], begin: /^ *version /, end: /^return$/ },
  detect: { command: 'display version', output: /Comware (Platform )?Software/ },
}
