import type { DriverData } from '../types.ts'

/** Firewalls of Fortinet. `config` and a table lead to the mode of that name. */
export const fortinetFortios: DriverData = {
  name: 'fortinet-fortios',
  aliases: ['fortinet', 'fortinet_fortios', 'fortios', 'fortinet.fortios.fortios'],
  modes: {
    exec: { prompt: /%h [#$]$/ },
    config: { prompt: /%h \([^)]*\) [#$]$/, to: { exec: 'end' } },
  },
  refusals: [
    /^(command parse error|Command fail|Unknown action|value parse error|object check operator error)/i,
  ],
  rules: { banner: { in: ['login', 'learning'], when: /\(Press 'a' to accept\): ?$/, send: { key: 'a' } } },
  remarks: [/^new entry '.*' added$/],
  configuration: {
    show: 'show',
    autosave: true,
    refusals: [
      /^(node_check_object fail|entry not found in datasource|Attribute '.*' MUST be set|object set operator error)/,
    ],
    comment: '#',
    diff: false,
  },
  backup: {
    mode: 'exec',
    // An output that is filtered has no pager
    commands: ['show | grep .', 'show', 'show full-configuration'],
    end: /^end$/,
    volatile: [/^#conf_file_ver=/],
    // The name of a community is the community
    secrets: [{ within: /^config system snmp community$[\s\S]*?^end$/m, secret: /(^ *set name )".*"/m }],
  },
  detect: { command: 'get system status', output: /^Version: Forti(Gate|WiFi)/m },
}
