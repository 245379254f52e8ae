// Starts the servers of the durable queues.

import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { type AddressInfo, createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { reportMissing } from '../method/settings.ts'

/** A running server on 127.0.0.1. */
export interface Server {
  port: number
  pid: number
  stop(): Promise<void>
}

/** Debian installs nats-server in /usr/sbin. */
const ENV = { ...process.env, PATH: `${process.env.PATH}:/usr/sbin` }

/** Returns the names and versions of the servers. */
export function describeServers(): string[] {
  return ['nats-server', 'redis-server'].map((command) => {
    const { stdout } = spawnSync(command, ['--version'], { env: ENV })
    return `${command} ${/\d+\.[\d.]+/.exec(String(stdout))?.[0] ?? 'missing'}`
  })
}

/** Starts NATS with JetStream. */
export function startNats(): Promise<Server | null> {
  return startServer('nats-server', 'Server is ready', (port, folder) =>
    `-js -a 127.0.0.1 -p ${port} -sd`.split(' ').concat(folder),
  )
}

/** Starts Redis with its append-only file. */
export function startRedis(): Promise<Server | null> {
  return startServer('redis-server', 'Ready to accept', (port, folder) =>
    `--bind 127.0.0.1 --port ${port} --appendonly yes --dir`.split(' ').concat(folder),
  )
}

/** Starts a server with a free port and an empty folder. Resolves to null if it is not installed. */
async function startServer(
  command: string,
  readyText: string,
  getArgs: (port: string, folder: string) => string[],
): Promise<Server | null> {
  const port = await findFreePort()
  const folder = mkdtempSync(join(tmpdir(), 'czmq-benchmark-'))
  const removeFolder = () => rmSync(folder, { recursive: true, force: true })
  const server = spawn(command, getArgs(String(port), folder), { env: ENV })
  const isReady = await new Promise<boolean>((resolve, reject) => {
    let log = ''
    for (const stream of [server.stdout, server.stderr])
      stream.on('data', (text) => {
        log += text
        if (log.includes(readyText)) resolve(true)
      })
    server
      .on('error', () => resolve(false))
      .on('exit', () => reject(new Error(`${command} has ended: ${log}`)))
  })
  if (!isReady) {
    removeFolder()
    reportMissing(command)
    return null
  }
  const kill = () => server.kill()
  process.on('exit', kill)
  const stop = async () => {
    process.off('exit', kill)
    kill()
    await once(server, 'exit')
    removeFolder()
  }
  return { port, pid: server.pid ?? Number.NaN, stop }
}

async function findFreePort(): Promise<number> {
  const listener = createServer().listen(0, '127.0.0.1')
  await once(listener, 'listening')
  const { port } = listener.address() as AddressInfo
  await once(listener.close(), 'close')
  return port
}
