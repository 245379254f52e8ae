import type { DriverData } from '../types.ts'

/** Linux and other systems with a shell like that of POSIX. A shell tells its user, so these prompts stand for root and for others. */
export const linux: DriverData = {
  name: 'linux',
  aliases: ['unix', 'ovs_linux'],
  modes: {
    exec: { prompt: '$', to: { privileged: { send: 'sudo -i', secret: 'password' } }, shell: true },
    privileged: { prompt: '#', to: { exec: 'exit' }, shell: true },
  },
  detect: { command: 'uname', output: /^Linux$/m },
  transfer: {
    shell: true,
    // A relative name is in the home folder, wherever the session is. BSD and macOS have other programs
    checksum: {
      command: `sh -c 'cd; test -f "$0" && (sha256sum || shasum -a 256 || sha256) <"$0"' %p`,
      prefix: `sh -c 'cd; test -f "$0" && head -c %n <"$0" | (sha256sum || shasum -a 256 || sha256)' %p`,
      algorithm: 'sha256',
    },
  },
}
