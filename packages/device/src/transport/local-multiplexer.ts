import { spawn } from 'node:child_process'
import type { Secret } from '../target/secret.ts'
import { createChildChannel } from './child-channel.ts'
import { environmentWithout } from './environment.ts'
import type { Multiplexer } from './multiplexer.ts'

/**
 * Runs the command in `$0` as sshd would: in a new POSIX session, with pipes as its standard streams. The
 * `cat` processes provide the pipes, because Node.js gives its children sockets, which cannot be opened as
 * `/dev/stdin` or `/dev/stderr`. The exit status is written to descriptor 3. Finally, `kill 0` ends the first
 * `cat`, which may still be waiting for input.
 */
const RELAY_SCRIPT =
  'cat | { { { (exec setsid /bin/sh -c "$0" 2>&1 >&4 3>&- 4>&-); echo $? >&3; } | cat >&2; } 4>&1 | cat; kill 0; }'

/** Runs programs on this machine, with `shell` in the place of the login shell. */
export function createLocalMultiplexer(shell: string, secrets: readonly Secret[]): Multiplexer {
  return {
    isOpen: true,
    open: async () => {},
    close: async () => {},
    keepProcessAlive: () => {},
    start: ({ text }, listener) => {
      const child = spawn('/bin/sh', ['-c', RELAY_SCRIPT, text], {
        detached: true,
        env: { ...environmentWithout(secrets), SHELL: shell },
        stdio: ['pipe', 'pipe', 'pipe', 'pipe'],
      })
      let status: number | null = null
      child.stdio?.[3]?.on('data', (line: Buffer) => {
        status = Number(line.toString())
      })
      return createChildChannel(child, listener, async () => ({ status, failure: null }))
    },
  }
}
