import type { DriverData } from '../types.ts'

/**
 * Linux and other systems with a POSIX-like shell. The session replaces the shell's prompt with one that
 * reports the user. In the modes below, `#` therefore stands for root and `$` for any other user, whatever
 * the original prompt was.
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
    // `cd` makes relative names refer to the home folder instead of the session's directory. The fallbacks
    // are for BSD and macOS, which lack sha256sum
    checksum: {
      command: `sh -c 'cd; test -f "$0" && (sha256sum || shasum -a 256 || sha256) <"$0"' %p`,
      prefix: `sh -c 'cd; test -f "$0" && head -c %n <"$0" | (sha256sum || shasum -a 256 || sha256)' %p`,
      algorithm: 'sha256',
    },
  },
}
