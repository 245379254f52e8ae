import { ANY_PORT, cProgram, libraryContestants } from './contestants.ts'
import { compareJobs, mapValues, type Sample } from './method/compare.ts'
import { type Program, start } from './method/programs.ts'
import { settings } from './method/settings.ts'
import { listContestants } from './method/tables.ts'

/** The duration of the warm-up, and of the measurement. */
const FLOOD_MS = 1000
/** More messages than any contestant can receive during one run. */
const MESSAGE_COUNT = 1_000_000_000

async function measureDelays(receiver: Program): Promise<Sample> {
  const pull = start(receiver, 'flood', settings.smoke ? 50 : FLOOD_MS, ANY_PORT)
  const push = start(cProgram('throughput', 'zmq'), 'push', 32, 1, await pull.line())
  push.write(String(MESSAGE_COUNT))
  const sample = JSON.parse(await pull.line()) as Sample
  await Promise.all([push.stop(), pull.stop()])
  return sample
}

/** Measures how late timers fire while C sends as fast as it can. */
export async function measureFlood(): Promise<string> {
  const columns = { median: 'median, ms', p99: '99th percentile', max: 'longest', rate: 'messages/s' }
  const results = await compareJobs(
    mapValues(libraryContestants(), (program) => () => measureDelays(program)),
  )
  return listContestants({ title: 'a timer of 1 ms during a flood of 32 B', columns }, results)
}

async function measureRoundTrips(program: Program, flood: string[]): Promise<Sample> {
  const server = start(program, ...flood)
  const endpoints = (await server.line()).split(' ')
  const client = start(program, ...flood, settings.smoke ? 50 : FLOOD_MS, ...endpoints)
  const sample = JSON.parse(await client.line()) as Sample
  await Promise.all([client.stop(), server.stop()])
  return sample
}

/** Measures round trips while a second connection between the same two processes is flooded. */
export async function measureRoundTripsBesideFlood(): Promise<string> {
  const floods = { '8 KiB': ['8192', 'null'], '1 KiB with CURVE': ['1024', 'curve'] }
  const columns = { median: 'median, ms', max: 'longest', rate: 'messages/s of the flood' }
  const all = libraryContestants('beside-flood.ts')
  const tables: string[] = []
  for (const [name, flood] of Object.entries(floods)) {
    const results = await compareJobs(mapValues(all, (program) => () => measureRoundTrips(program, flood)))
    const title = `round trips beside a flood of ${name}`
    tables.push(listContestants({ title, columns, peers: ['zeromq.js'] }, results))
  }
  return tables.join('\n\n')
}
