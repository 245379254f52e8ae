import type { DriverData } from '../types.ts'

/** APC network management cards. Their configuration is the file `config.ini`, which no command shows. */
export const apcAos: DriverData = {
  name: 'apc-aos',
  checks: [{ command: /^/, failure: /^E1\d\d: / }],
  remarks: [/^E00[0-2]: (Success|Successfully Issued|Reboot required)/],
  configuration: { show: 'about', autosave: true, comment: ';', diff: false },
  detect: { command: 'about', prompt: /^apc> ?$/, output: /^E000: Success[\s\S]*^Hardware Factory/m },
}
