// Measures the resource usage of a call and of a connection, for client and server together:
// `node --import tsx benchmark/remote/counts.ts [CONTESTANT…]`. Needs Linux and strace. This process is the
// client. System calls are counted in a separate round, because strace slows them down.
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { formatTable, start } from '../measure.ts'
import { preferNativePackage } from '../native-package.ts'
import { type Contestant, load } from './contestant.ts'

type Work = () => Promise<unknown>

async function repeat(work: Work, count: number): Promise<void> {
  for (let done = 0; done < count; done++) await work()
}

/** Returns the CPU time in microseconds and the context switches so far, summed over all threads. */
function readUsage(pids: string[]): { time: number; switches: number } {
  const sum = { time: 0, switches: 0 }
  for (const pid of pids)
    for (const thread of readdirSync(`/proc/${pid}/task`)) {
      const [time, , switches] = readFileSync(`/proc/${pid}/task/${thread}/schedstat`, 'utf8').split(' ')
      sum.time += Number(time) / 1000
      sum.switches += Number(switches)
    }
  return sum
}

async function countSystemCalls(pids: string[], work: Work): Promise<number> {
  const strace = spawn('strace', ['-c', '-f', '-U', 'calls', '-p', pids.join()])
  let attached = 0
  for await (const line of createInterface({ input: strace.stderr })) {
    if (line.endsWith(' total')) {
      await once(strace, 'close')
      return Number.parseInt(line, 10)
    }
    if (!line.includes(' attached') || ++attached !== pids.length) continue
    await work()
    strace.kill('SIGINT')
  }
  throw new Error('strace could not attach to the processes')
}

async function measureCosts(pids: string[], work: Work, count: number): Promise<string[]> {
  await repeat(work, 2 * count)
  const before = readUsage(pids)
  await repeat(work, count)
  const after = readUsage(pids)
  const calls = 10 * (await countSystemCalls(pids, () => repeat(work, count / 10)))
  return [calls, after.switches - before.switches, after.time - before.time].map((each) =>
    (each / count).toFixed(1),
  )
}

async function measureContestant(name: string): Promise<string[]> {
  const { contestant } = await load<{ contestant: Contestant }>(`./${name}.ts`)
  const program = [join(import.meta.dirname, 'peer.ts'), name, 'serve', 'tcp://127.0.0.1:*']
  const server = start({ command: process.execPath, args: [...process.execArgv, ...program] })
  const [pid = '', address = ''] = (await server.line()).split(' ')
  const pids = [pid, String(process.pid)]
  const client = await contestant.connect(address)
  const callCosts = await measureCosts(pids, () => client.add(1, 2), 5000)
  await client.close()
  const connectAndCall = async (): Promise<void> => {
    const another = await contestant.connect(address)
    await another.add(1, 2)
    await another.close()
  }
  const connectionCosts = await measureCosts(pids, connectAndCall, 200)
  server.finish()
  await server.ended
  return [name, ...callCosts, ...connectionCosts]
}

preferNativePackage()
const names =
  process.argv.length > 2
    ? process.argv.slice(2)
    : ['raw', 'remote-libzmq', 'node-net', 'czmq-remote', 'capnweb']
const rows: string[][] = []
for (const name of names) rows.push(await measureContestant(name))
const columns = (what: string): string[] => [`${what}: system calls`, 'context switches', 'µs of CPU time']
console.log(formatTable(['', ...columns('a call'), ...columns('connecting')], rows))
