// Uploads and downloads a large file with @czmq/device and with OpenSSH's sftp, using the same local sshd.

import { execFileSync } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { appendFileSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { type AddressInfo, createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { SSHD_USER, spawnSshd } from '../../test/helpers/sshd-account.ts'
import { compareJobs, mapValues, type Sample } from '../method/compare.ts'
import { settings } from '../method/settings.ts'
import { listContestants } from '../method/tables.ts'

const MEGABYTES = 250
const CLIENTS = {
  sftp: 'sftp',
  '@czmq/device, transport openssh': 'openssh',
  '@czmq/device, transport ssh2': 'ssh2',
}

/**
 * Starts an sshd with its own account, writes the clients' `config`, and resolves to a function that stops
 * the server.
 */
export async function startSshd(pathTo: (name: string) => string): Promise<() => void> {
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
    // Offer only one cipher, so that all clients are measured with the same encryption
    'Ciphers aes128-gcm@openssh.com',
  ]
  writeFileSync(
    pathTo('sshd.conf'),
    [
      ...lines,
      'StrictModes no',
      'UsePAM no',
      'PidFile none',
      `SetEnv HOME=${pathTo('')}`,
      'Subsystem sftp internal-sftp',
    ].join('\n'),
  )
  const own = [
    `User ${SSHD_USER}`,
    `Port ${port}`,
    `IdentityFile ${pathTo('id')}`,
    `UserKnownHostsFile ${pathTo('known')}`,
    'StrictHostKeyChecking accept-new',
  ]
  writeFileSync(pathTo('config'), own.join('\n'))
  const server = spawnSshd(pathTo('sshd.conf'))
  await once(server.stderr, 'data')
  return () => server.kill()
}

/** Returns the run time of the process in milliseconds, including the login, and its peak memory in MiB. */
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
  execFileSync('cmp', [from, to])
  rmSync(to)
  return client === 'sftp' ? { time } : { time, memory: Number(printed) }
}

/** Measures the transfers and returns their tables. */
export async function measureTransfers(): Promise<string> {
  const megabytes = settings.smoke ? 1 : MEGABYTES
  const folder = mkdtempSync(join(tmpdir(), 'device-benchmark-'))
  const pathTo = (name: string) => join(folder, name)
  const stop = await startSshd(pathTo)
  try {
    const block = randomBytes(1e6)
    for (let count = 0; count < megabytes; count++) appendFileSync(pathTo('image'), block)
    const columns = { time: 'milliseconds', memory: 'peak MiB' }
    const tables: string[] = []
    for (const direction of ['upload', 'download']) {
      const results = await compareJobs(mapValues(CLIENTS, (client) => () => copy(client, direction, pathTo)))
      tables.push(
        listContestants({ title: `${direction} of ${megabytes} MB`, columns, peers: ['sftp'] }, results),
      )
    }
    return tables.join('\n\n')
  } finally {
    stop()
    rmSync(folder, { recursive: true })
  }
}
