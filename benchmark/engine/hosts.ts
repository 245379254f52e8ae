// Compares engines on a host with local engines: `node --import tsx benchmark/engine/hosts.ts [RUNS]`.

import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { fileURLToPath } from 'node:url'
import { Engines } from '@czmq/engine'
import { Nameserver } from '@czmq/remote'
import { formatInteger, formatTable, median } from '../measure.ts'

const TASKS = 15_000
const COMMAND = new URL('../../packages/engine/dist/cli/main.js', import.meta.url)
const ARRAY_OF_32_MB = new Float64Array(4_000_000).fill(1.5)

/** Starts a host in a child process. */
async function startHost(nameserver: string, address: string, tag: string): Promise<ChildProcess> {
  const flags = ['-n', nameserver, '-a', address, '--tag', tag, '--insecure', '--count', '2']
  const host = spawn(process.execPath, [fileURLToPath(COMMAND), ...flags], {
    stdio: ['ignore', 'pipe', 'inherit'],
  })
  await once(createInterface({ input: host.stdout as NodeJS.ReadableStream }), 'line')
  return host
}

/** Returns the tasks per second, with one message per task. */
async function measureRate(engines: Engines): Promise<number> {
  const start = performance.now()
  const twice = (value: number) => value * 2
  await Promise.all(Array.from({ length: TASKS }, (_, index) => engines.run(twice, index)))
  return (TASKS / (performance.now() - start)) * 1000
}

/** Returns the megabytes per second sent to an engine. */
async function measureBandwidth(engines: Engines): Promise<number> {
  const start = performance.now()
  await engines.run((values: Float64Array) => values.length, ARRAY_OF_32_MB)
  return 32_000 / (performance.now() - start)
}

async function main(runs: number): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), 'czmq-benchmark-'))
  const names = await Nameserver.start({ address: `ipc://${folder}/names` })
  const hosts = await Promise.all([
    startHost(names.address, `ipc://${folder}/host`, 'ipc'),
    startHost(names.address, 'tcp://127.0.0.1:*', 'tcp'),
  ])
  const routes = new Map([['direct', await Engines.start({ count: 2 })]])
  for (const tag of ['ipc', 'tcp'])
    routes.set(tag, await Engines.find({ nameserver: names.address, tags: [tag] }))
  const samples = new Map(
    [...routes.keys()].map((route) => [route, { tasks: [] as number[], bytes: [] as number[] }]),
  )
  for (let run = -1; run < runs; run++)
    for (const [route, engines] of routes) {
      const [tasks, bytes] = [await measureRate(engines), await measureBandwidth(engines)]
      if (run < 0) continue
      samples.get(route)?.tasks.push(tasks)
      samples.get(route)?.bytes.push(bytes)
    }
  const direct = samples.get('direct')
  const rows = [...samples].map(([route, { tasks, bytes }]) => {
    const ratio = (own: number[], other: number[] = []) => (median(own) / median(other)).toFixed(2)
    const counted = [formatInteger(median(tasks)), ratio(tasks, direct?.tasks)]
    return [route, ...counted, formatInteger(median(bytes)), ratio(bytes, direct?.bytes)]
  })
  console.log(formatTable(['route', 'tasks/s', '÷ direct', 'MB/s', '÷ direct'], rows))
  for (const engines of routes.values()) await engines.close()
  for (const host of hosts) host.kill()
  await Promise.all(hosts.map((host) => once(host, 'exit')))
  await names.close()
  rmSync(folder, { recursive: true })
}

await main(Number(process.argv[2] ?? 7))
