import type { DriverData } from '../types.ts'
import { ciscoIosConfiguration, ciscoIosRemarks } from './cisco-ios-configuration.ts'
import { ciscoLikeRefusals, fileCommands, SAVE_COMMAND } from './failures.ts'
import { iosModes } from './ios-modes.ts'

/** Routers and switches with Cisco IOS or IOS XE. */
export const ciscoIos: DriverData = {
  name: 'cisco-ios',
  aliases: ['cisco_ios', 'cisco_ios_telnet', 'cisco_xe', 'cisco_iosxe', 'ios', 'iosxe', 'cisco.ios.ios'],
  modes: iosModes,
  start: 'privileged',
  setUp: ['terminal length 0', 'terminal width 511'],
  rules: {
    // The confirmation that "no username" asks for
    removeUser: {
      in: 'config',
      when: /remove all username related configurations.*\[confirm\] ?$/,
      send: '',
    },
  },
  configuration: ciscoIosConfiguration,
  refusals: ciscoLikeRefusals,
  remarks: ciscoIosRemarks,
  checks: [
    fileCommands,
    { command: SAVE_COMMAND, success: /\[OK\]|bytes copied/ },
    {
      command: /^(do )?conf\w* (rep|rev)\w* (?!trigger|timer)/,
      success: /^Rollback Done/,
      failure: /^Rollback aborted|failed to apply/,
    },
  ],
  backup: {
    commands: ['show running-config'],
    end: /^end$/,
    volatile: [
      /^(Building configuration|Current configuration ?:|Load for five secs|Time source is|No time source)/,
      /^! (Last configuration change|NVRAM config last updated|No configuration change since)/,
      /^ntp clock-period /,
    ],
  },
  detect: { command: 'show version', output: /^Cisco (IOS (?!XR)|Internetwork Operating System)/m },
  transfer: { checksum: { command: 'verify /md5 %f', algorithm: 'md5' } },
}
