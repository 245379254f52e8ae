import { type ChildProcess, execFile, spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { chmodSync, existsSync, writeFileSync } from 'node:fs'
import { connect } from 'node:net'
import { hostname } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { freePort } from '../../../../test/helpers/port.ts'
import { testFolder } from './folder.ts'

const PROGRAMS = '/usr/lib/frr'
/** Since version 9, mgmtd holds the configuration of staticd and some other daemons. */
const HAS_MGMTD = existsSync(join(PROGRAMS, 'mgmtd'))
/** FRRouting's own tool for comparing configurations. FRR_RELOAD overrides its path. */
const RELOAD_SCRIPT = process.env.FRR_RELOAD ?? join(PROGRAMS, 'frr-reload.py')
/** FRRouting runs as its own user, so only root can start it. Root in a container may lack the capabilities. */
export const HAS_FRR: boolean =
  existsSync(join(PROGRAMS, 'staticd')) &&
  process.getuid?.() === 0 &&
  spawnSync('unshare', ['--mount', '--net', 'true']).status === 0
export const HAS_FRR_RELOAD: boolean = HAS_FRR && existsSync(RELOAD_SCRIPT)

export type Daemon = 'staticd' | 'bgpd'

export interface Router {
  readonly port: number
  /** The folder of the router's files. */
  readonly folder: string
  /** Resolves to the changes that `frr-reload.py` would make to reach the wanted configuration. */
  reload(wanted: string): Promise<string>
  stop(): Promise<void>
}

export interface IsolatedRouter extends Pick<Router, 'folder' | 'stop'> {
  readonly url: string
}

/**
 * Starts one FRRouting daemon, by default staticd. Without `zebra`, it changes no routes on the machine, and
 * bgpd does not listen for neighbours. With mgmtd, staticd cannot be configured over telnet.
 */
export async function startRouter(daemon: Daemon = 'staticd'): Promise<Router> {
  const { path, remove } = testFolder()
  const at = (name: string) => join(path, name)
  chmodSync(path, 0o777)
  const port = await freePort('tcp')
  const start = 'hostname sw1\npassword zebra\nenable password zebrapw\n'
  writeFileSync(at(`${daemon}.conf`), start, { mode: 0o644 })
  const stop = await startDaemons(path, [daemon], port)
  return {
    port,
    folder: path,
    reload: async (wanted) => {
      // vtysh adds the machine's host name
      writeFileSync(at('wanted'), `hostname ${hostname()}\n${wanted}`)
      writeFileSync(at('vtysh.conf'), '')
      const folders = ['--confdir', path, '--rundir', path, '--vty_socket', path]
      const { stdout } = await promisify(execFile)('python3', [
        RELOAD_SCRIPT,
        '--test',
        '--daemon',
        daemon,
        ...folders,
        at('wanted'),
      ])
      return stdout.trim()
    },
    stop: async () => {
      await stop()
      remove()
    },
  }
}

/**
 * Starts daemons in network namespaces of their own, from which they reach no neighbour. Resolves to
 * a router that is reached through `vtysh`.
 */
export async function startIsolatedRouter(names: readonly string[]): Promise<IsolatedRouter> {
  const { path, remove } = testFolder()
  const at = (name: string) => join(path, name)
  chmodSync(path, 0o777)
  const daemons = HAS_MGMTD ? ['mgmtd', ...names] : names
  for (const file of [...daemons, 'vtysh'].map((name) => at(`${name}.conf`))) {
    writeFileSync(file, '')
    // A save links the old file, which only its writers may do
    chmodSync(file, 0o666)
  }

  const shell = `#!/bin/sh\nHOME='${path}' VTYSH_PAGER=cat exec vtysh --vty_socket '${path}' --config_dir '${path}'\n`
  writeFileSync(at('shell'), shell, { mode: 0o755 })
  const stop = await startDaemons(path, daemons)
  return { url: `local://${at('shell')}`, folder: path, stop: () => stop().then(remove) }
}

/**
 * Starts daemons one by one, and resolves to a function that ends them.
 *
 * @param port the port for telnet. With 0, the daemons have no network
 */
async function startDaemons(
  folder: string,
  names: readonly string[],
  port = 0,
): Promise<() => Promise<void>> {
  const started: { child: ChildProcess; ended: Promise<unknown> }[] = []
  const stop = async (): Promise<void> => {
    for (const { child } of started) child.kill('SIGKILL')
    await Promise.all(started.map(({ ended }) => ended))
  }

  for (const name of names) {
    const child = spawnDaemon(folder, name, port)
    started.push({ child, ended: once(child, 'exit') })
    while (!(await isListening(port || join(folder, `${name}.vty`))))
      if (child.exitCode !== null) {
        await stop()
        throw new Error(`${name} has ended with status ${child.exitCode}`)
      }
  }
  return stop
}

function spawnDaemon(folder: string, name: string, port: number): ChildProcess {
  const at = (file: string) => join(folder, file)
  const files = ['-i', at(`${name}.pid`), '--vty_socket', folder, '-z', at('zserv.api')]
  const own = name === 'bgpd' ? ['-Z', '-p', '0'] : []
  const args = ['-u', 'frr', '-g', 'frr', '-A', '127.0.0.1', '-P', String(port), ...files, ...own]
  // mgmtd's configuration and sockets have fixed paths
  const script = 'mount --bind "$0" /etc/frr && mount -t tmpfs tmpfs /run && ln -s "$0" /run/frr && exec "$@"'
  const namespaces = port === 0 ? ['--mount', '--net'] : ['--mount']
  return spawn('unshare', [...namespaces, 'sh', '-c', script, folder, join(PROGRAMS, name), ...args], {
    stdio: 'ignore',
  })
}

async function isListening(address: number | string): Promise<boolean> {
  const socket = typeof address === 'string' ? connect(address) : connect(address, '127.0.0.1')
  try {
    await once(socket, 'connect')
    return true
  } catch {
    await new Promise((resolve) => setTimeout(resolve, 10))
    return false
  } finally {
    socket.destroy()
  }
}
