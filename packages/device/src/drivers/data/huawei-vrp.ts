import type { DriverData } from '../types.ts'
import { refusals } from './failures.ts'

/** Routers and switches of Huawei. */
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
  configuration: {
    show: 'display current-configuration',
    save: 'save',
    // Only VRP 8 has a candidate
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
    refusals: [/^ *Error:/],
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
