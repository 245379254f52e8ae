import type { DriverData } from '../types.ts'

/** Switches with NVIDIA's Cumulus Linux. Lines of a configuration are commands of NVUE: `nv set …`. */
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
