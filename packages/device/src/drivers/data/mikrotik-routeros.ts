import type { DriverData } from '../types.ts'

/** MikroTik routers. Every menu accepts every command, so there is a single mode. */
export const mikrotikRouteros: DriverData = {
  name: 'mikrotik-routeros',
  aliases: ['mikrotik_routeros', 'routeros', 'community.routeros.routeros'],
  modes: { exec: { prompt: /\[%h\] .*>$/ } },
  refusals: [
    /^(bad command name|syntax error|expected |input does not match|no such item|invalid value|failure: |not enough permissions|ambiguous value|value of \S+ (is )?out of range)/,
  ],
  rules: {
    licence: {
      in: ['login', 'learning'],
      when: /see the software license\? \[Y\/n\]: ?$/,
      send: { key: 'n' },
    },
  },
  configuration: { show: '/export', autosave: true, comment: '#', diff: false },
  backup: {
    // Version 7 omits secrets without show-sensitive, and version 6 refuses that option
    commands: ['/export show-sensitive', '/export'],
    omissions: [/^# ?(error exporting|interrupted)\b/],
    volatile: [
      /^# .* by RouterOS /,
      /^# (poe-out status|inactive time|managed by CAPsMAN|channel: )/,
      /^# (received packet from \S+ bad format|\S+ not ready$|Firmware upgraded successfully|.* please restart the device in order to apply)/,
    ],
    withheld: [/^\/export\n(.*\n)?#.* by RouterOS ([7-9]|\d\d)\./],
    secrets: [
      {
        within: /^\/snmp community\b[\s\S]*?(?=^\/|$(?![\s\S]))/m,
        secret: /(\bname=(?:\\\n *)?)("[^"]*"|\S+)/,
      },
    ],
  },
  detect: {
    command: '/system resource print',
    prompt: /\] .*> ?$/,
    output: /^ *(platform: MikroTik|board-name: )/m,
  },
}
