import type { DriverData } from '../types.ts'

/** Switches with NVIDIA Cumulus Linux. Configuration lines are NVUE commands: `nv set …`. */
export const cumulusLinux: DriverData = {
  name: 'cumulus-linux',
  aliases: ['cumulus'],
  extends: 'linux',
  configuration: {
    show: 'nv config show -o commands',
    save: 'nv config save',
    commit: 'nv config apply --assume-yes',
    discard: 'nv config detach',
    comment: '#',
    diff: false,
  },
  backup: { commands: ['nv config show -o commands', 'net show configuration commands'] },
  detect: { command: 'cat /etc/os-release', output: /^NAME="Cumulus Linux"/m },
}
