// Uploads and downloads a large file with @czmq/device and with OpenSSH's sftp, using the same local sshd.

import { execFileSync, spawn } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { appendFileSync, mkdirSync, mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { type AddressInfo, createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { formatInteger, formatTable, median } from '../measure.ts'

const MEGABYTES = 1000
const CLIENTS = ['sftp', 'openssh', 'ssh2'] as const

/** The run time of the process in milliseconds, including the login, and its peak memory in MiB. */
type Sample = readonly [time: number, memory: number]

async function startSshd(pathTo: (name: string) => string): Promise<() => void> {
  const probe = createServer().listen(0, '127.0.0.1')
  await once(probe, 'listening')
  const { port } = probe.address() as AddressInfo
  await once(probe.close(), 'close')
  for (const key of ['host', 'id'])
    execFileSync('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-f', pathTo(key)])
  const lines = [
    `ListenAddress 127.0.0.1:${port}`,
    `HostKey ${pathTo('host')}`,
    `AuthorizedKeysFile ${pathTo('id.pub')}`,
  ]
  writeFileSync(
    pathTo('sshd.conf'),
    [...lines, 'StrictModes no', 'UsePAM no', 'PidFile none', 'Subsystem sftp internal-sftp'].join('\n'),
  )
  const own = [
    `Port ${port}`,
    `IdentityFile ${pathTo('id')}`,
    `UserKnownHostsFile ${pathTo('known')}`,
    'StrictHostKeyChecking accept-new',
  ]
  writeFileSync(pathTo('config'), own.join('\n'))
  if (process.getuid?.() === 0) mkdirSync('/run/sshd', { recursive: true })
  const server = spawn('/usr/sbin/sshd', ['-D', '-e', '-f', pathTo('sshd.conf')], {
    stdio: ['ignore', 'ignore', 'pipe'],
  })
  await once(server.stderr, 'data')
  return () => server.kill()
}

function copy(client: string, direction: string, pathTo: (name: string) => string): Sample {
  const [from, to] = [pathTo('image'), pathTo('copy')]
  const input = `${direction === 'upload' ? 'put' : 'get'} ${from} ${to}\n`
  const program = [
    join(import.meta.dirname, 'transfer-client.mjs'),
    client,
    direction,
    pathTo('config'),
    from,
    to,
  ]
  const start = performance.now()
  const printed =
    client === 'sftp'
      ? execFileSync('sftp', ['-q', '-b', '-', '-F', pathTo('config'), '127.0.0.1'], { input })
      : execFileSync(process.execPath, program)
  const time = performance.now() - start
  if (statSync(to).size !== MEGABYTES * 1e6) throw new Error(`The copy by ${client} is not complete`)
  rmSync(to)
  return [time, Number(printed)]
}

function measureDirection(direction: string, runs: number, pathTo: (name: string) => string): string[][] {
  const rounds = Array.from({ length: runs }, () => CLIENTS.map((client) => copy(client, direction, pathTo)))
  const medianOf = (client: number, value: 0 | 1) =>
    median(rounds.map((round) => round[client]?.[value] ?? 0))
  return [1, 2].map((client) => [
    `${direction} of 1 GB, transport ${CLIENTS[client]}`,
    `${formatInteger(medianOf(client, 0))} ms`,
    `${formatInteger(medianOf(0, 0))} ms`,
    (medianOf(0, 0) / medianOf(client, 0)).toFixed(2),
    `${medianOf(client, 1)} MiB`,
  ])
}

/** Measures the transfers and returns their table. */
export async function measureTransfers(runs: number): Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), 'device-benchmark-'))
  const pathTo = (name: string) => join(folder, name)
  const stop = await startSshd(pathTo)
  try {
    const block = randomBytes(1e6)
    for (let count = 0; count < MEGABYTES; count++) appendFileSync(pathTo('image'), block)
    const rows = ['upload', 'download'].flatMap((direction) => measureDirection(direction, runs, pathTo))
    return formatTable(['measurement', '@czmq/device', 'sftp', 'times as fast', 'memory'], rows)
  } finally {
    stop()
    rmSync(folder, { recursive: true })
  }
}
