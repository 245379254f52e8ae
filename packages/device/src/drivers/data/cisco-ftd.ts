import type { DriverData } from '../types.ts'

/**
 * Firewalls with Cisco Threat Defense. They are configured through their manager, not on the command line.
 */
export const ciscoFtd: DriverData = {
  name: 'cisco-ftd',
  refusals: [/^(ERROR: |Syntax error: )/],
  backup: { commands: ['show running-config', 'show running-config all'], end: /^: ?end$/ },
  detect: { command: 'show version', output: /^Model +: .*Threat Defense/m },
}
