import type { DriverData } from '../types.ts'

/**
 * Linux and other systems with a POSIX-like shell. The shell reports its user, so `#` stands for root and `$`
 * for all others, whatever the real prompt is.
 */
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
    // Relative names refer to the home folder, not the session's directory. BSD and macOS lack sha256sum
    checksum: {
      command: `sh -c 'cd; test -f "$0" && (sha256sum || shasum -a 256 || sha256) <"$0"' %p`,
      prefix: `sh -c 'cd; test -f "$0" && head -c %n <"$0" | (sha256sum || shasum -a 256 || sha256)' %p`,
      algorithm: 'sha256',
    },
  },
}
