import type { DriverData } from '../types.ts'

/** Subscription codes, and the account names that pfSense also redacts in its own reports. */
const secrets = [/(<(?:\w*(?:oink|etpro|subscription)\w*code|auth_user|proxy_?user)>)[^<]+/]

/** Firewalls with pfSense. Commands run in a shell; the configuration is changed in the web interface. */
export const pfsense: DriverData = {
  name: 'pfsense',
  extends: 'linux',
  rules: { menu: { in: ['login', 'learning'], when: /^Enter an option: ?$/, send: '8' } },
  backup: { commands: ['cat /cf/conf/config.xml'], end: /^<\/pfsense>$/, secrets },
  detect: { command: 'cat /etc/platform', output: /^pfSense/m },
}

/** Firewalls with OPNsense, which has the same menu. */
export const opnsense: DriverData = {
  ...pfsense,
  name: 'opnsense',
  backup: { commands: ['cat /conf/config.xml'], end: /^<\/opnsense>$/, secrets },
  detect: { command: 'cat /usr/local/opnsense/version/core', output: /"product_name": "OPNsense"/ },
}
