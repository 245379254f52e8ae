import type { DriverData } from '../types.ts'

/** Firewalls with pfSense. Commands run in a shell; the configuration is changed on the web page. */
export const pfsense: DriverData = {
  name: 'pfsense',
  extends: 'linux',
  rules: { menu: { in: ['login', 'learning'], when: /^Enter an option: ?$/, send: '8' } },
  backup: { commands: ['cat /cf/conf/config.xml'], end: /^<\/pfsense>$/ },
  detect: { command: 'cat /etc/platform', output: /^pfSense/m },
}

/** Firewalls with OPNsense, which has the same menu. */
export const opnsense: DriverData = {
  ...pfsense,
  name: 'opnsense',
  backup: { commands: ['cat /conf/config.xml'], end: /^<\/opnsense>$/ },
  detect: { command: 'cat /usr/local/opnsense/version/core', output: /"product_name": "OPNsense"/ },
}
