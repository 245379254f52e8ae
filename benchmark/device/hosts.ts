// Runs commands and copies folders with @czmq/device, with OpenSSH's programs and with a plain ssh2 channel.

import { equal } from 'node:assert/strict'
import { execFileSync, spawn } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type Readable, Writable } from 'node:stream'
import { promisify } from 'node:util'
import { device } from '@czmq/device'
import { SSHD_USER } from '../../test/helpers/sshd-account.ts'
import { compareJobs, mapValues, measureTime, type Sample } from '../method/compare.ts'
import { settings } from '../method/settings.ts'
import { listContestants } from '../method/tables.ts'
import { startSshd } from './transfer.ts'

type PathTo = (name: string) => string
type Direction = 'upload' | 'download'

interface Client {
  exec(command: string, stdout: Writable): Promise<unknown>
  copy?(direction: Direction, from: string, to: string): unknown
  close(): unknown
}

async function connectOpenSsh(pathTo: PathTo): Promise<Client> {
  const target = ['-F', pathTo('config'), `-oControlPath=${pathTo('socket')}`, '127.0.0.1']
  const master = spawn('ssh', ['-MN', '-oPermitLocalCommand=yes', '-oLocalCommand=echo', ...target])
  await once(master.stdout, 'data')
  return {
    exec: async (command, stdout) => {
      const ssh = spawn('ssh', [...target, command], { stdio: ['ignore', 'pipe', 'inherit'] })
      ssh.stdout.pipe(stdout)
      await once(ssh, 'close')
    },
    copy: (direction, from, to) =>
      execFileSync('sftp', ['-qr', '-b', '-', ...target], {
        input: `${direction === 'upload' ? 'put' : 'get'} ${from} ${to}\n`,
      }),
    close: () => master.kill(),
  }
}

async function connectSsh2(pathTo: PathTo): Promise<Client> {
  const client = new (createRequire(import.meta.url)('ssh2').Client)()
  const port = Number(/^Port (\d+)/m.exec(readFileSync(pathTo('config'), 'utf8'))?.[1])
  client.connect({
    host: '127.0.0.1',
    port,
    username: SSHD_USER,
    privateKey: readFileSync(pathTo('id')),
  })
  await once(client, 'ready')
  client.setNoDelay(true)
  return {
    exec: async (command, stdout) => {
      const channel: Readable = await promisify(client.exec).call(client, command)
      channel.pipe(stdout)
      await once(channel, 'close')
    },
    close: () => client.end(),
  }
}

function connectDevice(pathTo: PathTo, transport: 'openssh' | 'ssh2'): Client {
  const host = device({ url: '127.0.0.1', sshConfig: pathTo('config'), transport })
  return {
    exec: (command, stdout) => host.exec(command, { stdout }),
    copy: (direction, from, to) => host[direction](from, to, { recursive: true }),
    close: () => host.close(),
  }
}

async function timeCommand(client: Client, command: string, expectedBytes: number): Promise<Sample> {
  let bytes = 0
  const stdout = new Writable({
    write: (chunk, _, done) => {
      bytes += chunk.length
      done()
    },
  })
  const time = await measureTime(() => client.exec(command, stdout))
  equal(bytes, expectedBytes)
  return { time }
}

async function timeFolder(client: Client, direction: Direction, pathTo: PathTo): Promise<Sample> {
  const time = await measureTime(() => client.copy?.(direction, pathTo('folder'), pathTo('copy')))
  execFileSync('diff', ['-r', pathTo('folder'), pathTo('copy')])
  rmSync(pathTo('copy'), { recursive: true })
  return { time }
}

async function timeReplacement(client: Client, pathTo: PathTo): Promise<Sample> {
  execFileSync('cp', ['-R', pathTo('folder'), pathTo('copy')])
  // Without the dot, sftp would copy the folder into the existing one
  return timeFolder(client, 'upload', (name) => pathTo(name) + (name === 'folder' ? '/.' : ''))
}

async function compare(
  title: string,
  clients: Record<string, Client>,
  job: (client: Client) => Promise<Sample>,
  repeats = 1,
): Promise<string> {
  const peers = Object.keys(clients).filter((name) => !name.startsWith('@czmq'))
  const results = await compareJobs(
    mapValues(clients, (client) => () => job(client)),
    repeats,
  )
  return listContestants({ title, columns: { time: 'milliseconds' }, peers }, results)
}

/** Measures commands and folders, and returns their tables. */
export async function measureHosts(): Promise<string> {
  const [bytes, files] = settings.smoke ? [1e6, 10] : [1e8, 1000]
  const folder = mkdtempSync(join(tmpdir(), 'device-benchmark-'))
  const pathTo = (name: string) => join(folder, name)
  mkdirSync(pathTo('folder'))
  for (let count = 0; count < files; count++) writeFileSync(pathTo(`folder/${count}`), randomBytes(1000))
  const stop = await startSshd(pathTo)
  const own = {
    '@czmq/device, transport openssh': connectDevice(pathTo, 'openssh'),
    '@czmq/device, transport ssh2': connectDevice(pathTo, 'ssh2'),
  }
  const all = { ssh: await connectOpenSsh(pathTo), 'plain ssh2': await connectSsh2(pathTo), ...own }
  try {
    const tables = [
      await compare('a short command', all, (client) => timeCommand(client, 'echo a', 2), 10),
      await compare(`${bytes / 1e6} MB of output`, all, (client) =>
        timeCommand(client, `head -c ${bytes} /dev/zero`, bytes),
      ),
    ]
    for (const direction of ['upload', 'download'] as const)
      tables.push(
        await compare(`${direction} of ${files} files of 1 kB`, { sftp: all.ssh, ...own }, (client) =>
          timeFolder(client, direction, pathTo),
        ),
      )
    tables.push(
      await compare(`upload over ${files} existing files`, { sftp: all.ssh, ...own }, (client) =>
        timeReplacement(client, pathTo),
      ),
    )
    return tables.join('\n\n')
  } finally {
    for (const client of Object.values(all)) await client.close()
    stop()
    rmSync(folder, { recursive: true })
  }
}
