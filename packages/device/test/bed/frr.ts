import { execFile, spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { chmodSync, existsSync, writeFileSync } from 'node:fs'
import { connect } from 'node:net'
import { hostname } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { freePort } from '../../../../test/helpers/port.ts'
import { testFolder } from './folder.ts'

const PROGRAMS = '/usr/lib/frr'
/** FRRouting's own tool for comparing configurations. FRR_RELOAD overrides its path. */
const RELOAD_SCRIPT = process.env.FRR_RELOAD ?? join(PROGRAMS, 'frr-reload.py')
/** FRRouting runs as its own user, so only root can start it. Root in a container may lack the capabilities. */
export const HAS_FRR: boolean =
  existsSync(join(PROGRAMS, 'staticd')) &&
  process.getuid?.() === 0 &&
  spawnSync('unshare', ['--net', 'true']).status === 0
export const HAS_FRR_RELOAD: boolean = HAS_FRR && existsSync(RELOAD_SCRIPT)

export type Daemon = 'staticd' | 'bgpd' | 'ospfd'

export interface Router {
  readonly port: number
  /** The folder of the router's files. */
  readonly folder: string
  /** Resolves to the changes that `frr-reload.py` would make to reach the wanted configuration. */
  reload(wanted: string): Promise<string>
  stop(): Promise<void>
}

/**
 * Starts one FRRouting daemon, by default staticd. Without `zebra`, it changes no routes on the machine, and
 * bgpd does not listen for neighbours. Daemons that are started in the same folder share a `vtysh`.
 */
export async function startRouter(
  daemon: Daemon = 'staticd',
  { path, remove } = testFolder(),
): Promise<Router> {
  const at = (name: string) => join(path, name)
  chmodSync(path, 0o777)
  writeFileSync(at('conf'), 'hostname sw1\npassword zebra\nenable password zebrapw\n', { mode: 0o644 })
  const port = await freePort('tcp')
  const files = ['-f', at('conf'), '-i', at(`${daemon}.pid`), '--vty_socket', path, '-z', at('zserv.api')]
  const args = ['-u', 'frr', '-g', 'frr', '-A', '127.0.0.1', '-P', String(port), ...files]
  const own = daemon === 'bgpd' ? ['-Z', '-p', '0'] : []
  const router = spawn(join(PROGRAMS, daemon), [...args, ...own], { stdio: 'ignore' })
  while (!(await isListening(port)))
    if (router.exitCode !== null) throw new Error(`${daemon} has ended with status ${router.exitCode}`)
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
      const ended = once(router, 'exit')
      router.kill()
      await ended
      remove()
    },
  }
}

/**
 * Starts daemons in network namespaces of their own, from which they reach no neighbour. Resolves to
 * the URL of their `vtysh`.
 */
export async function startIsolatedRouter(
  names: readonly string[],
): Promise<{ url: string; stop(): Promise<void> }> {
  const { path, remove } = testFolder()
  const at = (name: string) => join(path, name)
  chmodSync(path, 0o777)
  for (const name of ['conf', 'vtysh.conf']) writeFileSync(at(name), '', { mode: 0o644 })
  const shell = `#!/bin/sh\nHOME='${path}' VTYSH_PAGER=cat exec vtysh --vty_socket '${path}' --config_dir '${path}'\n`
  writeFileSync(at('shell'), shell, { mode: 0o755 })
  const daemons = names.map((name) => {
    const files = ['-f', at('conf'), '-i', at(`${name}.pid`), '--vty_socket', path, '-z', at('zserv.api')]
    const own = name === 'bgpd' ? ['-Z', '-p', '0'] : []
    const command = [join(PROGRAMS, name), '-u', 'frr', '-g', 'frr', '-P', '0', ...files, ...own]
    const child = spawn('unshare', ['--net', ...command], { stdio: 'ignore' })
    return { name, child, ended: once(child, 'exit') }
  })
  const stop = async (): Promise<void> => {
    for (const { child } of daemons) child.kill('SIGKILL')
    await Promise.all(daemons.map(({ ended }) => ended))
    remove()
  }
  for (const { name, child } of daemons)
    while (!(await isListening(at(`${name}.vty`))))
      if (child.exitCode !== null) {
        await stop()
        throw new Error(`${name} has ended with status ${child.exitCode}`)
      }
  return { url: `local://${at('shell')}`, stop }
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
