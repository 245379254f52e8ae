import type { DriverData } from '../types.ts'
import { refusals } from './failures.ts'
import { warning } from './replies.ts'

/** Huawei routers and switches. */
export const huaweiVrp: DriverData = {
  name: 'huawei-vrp',
  aliases: ['huawei_vrp', 'huawei', 'huawei_vrpv8', 'ce', 'community.network.ce'],
  modes: {
    exec: { prompt: '<%h>', to: { config: 'system-view' } },
    config: { prompt: /\[[~*]?%h(-[^\]]*)?\]$/, to: { exec: 'return' } },
  },
  start: 'exec',
  setUp: ['screen-length 0 temporary'],
  rules: {
    uncommitted: { when: /Uncommitted configurations found\b.*[\]:?] ?$/, send: 'c', fail: 'CommandFailed' },
    changePassword: {
      in: ['login', 'learning'],
      when: /(Change now|change (it|the password)[^?]*)\? ?\[Y\/N\]:? ?$/i,
      send: 'N',
    },
  },
  refusals: [...refusals, /^ *Error: ?/],
  checks: [
    { command: /^save\b/, success: /successfully/i, failure: /^ *Error:/ },
    { command: /^commit\b/, failure: /^ *Error:/ },
  ],
  remarks: [
    warning,
    /^ *Info: (This operation may take a few seconds.*done|Succeeded in|Please input the file name|The system enters the trial configuration mode|The system will revert)/i,
    /^ *(The current configuration will be written|Now saving the current configuration|It will take several minutes to save|Note: The configuration file will take effect)/,
  ],
  configuration: {
    show: 'display current-configuration',
    save: 'save',
    // Only VRP 8 has a candidate configuration
    candidate: /\[[~*]/,
    commit: 'commit',
    confirm: 'commit trial %s',
    confirmsInMode: true,
    discard: 'clear configuration candidate',
    answers: [
      [/continue\? ?[[(]Y\/N[\])](\[n\])?:? ?$/i, 'y'],
      [/input the file name.*\]: ?$/i, ''],
    ],
    comment: '#',
    refusals: [/^ *Error(\[\d+\])?:/i, /^Failed to generate committed config/],
    grammar: { text: [/^header \w+ information (\S)/] },
    diff: false,
  },
  backup: {
    commands: ['display current-configuration'],
    end: /^return$/,
    volatile: [/^ *!(Last configuration was|Time:)/],
  },
  detect: { command: 'display version', output: /^Huawei Versatile Routing Platform/im },
}
