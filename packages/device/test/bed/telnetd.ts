import { type ChildProcess, spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { createServer } from 'node:net'
import { homedir } from 'node:os'
import { join } from 'node:path'
import { testFolder } from './folder.ts'

/** `.ci/install` unpacks both servers here. */
const CACHE = join(process.env.XDG_CACHE_HOME ?? join(homedir(), '.cache'), 'czmq')

/** Debian's package `busybox-static` has the server, but `busybox` does not. */
const BUSYBOX = ['busybox', `${CACHE}/busybox/bin/busybox`, `${CACHE}/busybox/usr/bin/busybox`].find(
  (program) => spawnSync(program, ['telnetd', '--help']).status === 0,
)
export const HAS_TELNETD: boolean = BUSYBOX !== undefined

const GNU_TELNETD = `${CACHE}/telnetd/usr/sbin/telnetd`
export const HAS_GNU_TELNETD: boolean = spawnSync(GNU_TELNETD, ['--version']).status === 0

/** The command line of each server, up to the path of the login program. */
const SERVERS = {
  busybox: [BUSYBOX ?? 'busybox', 'telnetd', '-i', '-l'],
  gnu: [GNU_TELNETD, '-h', '-E'],
} as const

const LOGIN = `#!/bin/bash
for try in 1 2 3; do
  read -rp 'vm login: ' user
  stty -echo; read -rp 'Password: ' password; stty echo; echo
  if [ "$user:$password" = ada:lovelace ]; then
    echo 'Welcome to > the # box'
    PS1='ada@vm:~$ ' exec bash --norc
  fi
  echo 'Login incorrect'
done
`

/**
 * Starts a telnet server that runs the script `program`. The default script imitates a login, and needs no
 * system account.
 */
export async function startTelnetd(
  program?: string,
  kind: keyof typeof SERVERS = 'busybox',
): Promise<{ port: number; stop(): Promise<void> }> {
  const { path, remove } = testFolder()
  const login = join(path, 'login')
  writeFileSync(login, program ?? LOGIN, { mode: 0o700 })
  const [command, ...args] = SERVERS[kind]
  const children = new Set<ChildProcess>()
  // Each connection has a server of its own, as by inetd
  const server = createServer({ pauseOnConnect: true }, (socket) => {
    const child = spawn(command, [...args, login], { stdio: [socket, socket, 'ignore'] })
    children.add(child)
    child.once('exit', () => children.delete(child))
    socket.on('error', () => {}).destroy()
  }).listen(0, '127.0.0.1')
  await once(server, 'listening')
  const address = server.address()
  return {
    port: typeof address === 'object' && address !== null ? address.port : 0,
    stop: async () => {
      const ended = [...children].map((child) => once(child, 'exit'))
      for (const child of children) child.kill()
      server.close()
      await Promise.all([...ended, once(server, 'close')])
      remove()
    },
  }
}
