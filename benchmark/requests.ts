// The tables of requests and replies.

import {
  ANY_PORT,
  cContestants,
  cProgram,
  czmqWith,
  libraryContestants,
  pythonContestants,
} from './contestants.ts'
import { compareJobs, compareRates, mapValues, type Runner } from './method/compare.ts'
import { compareCosts } from './method/costs.ts'
import { createRunner, type Program, start } from './method/programs.ts'
import { settings } from './method/settings.ts'
import { formatInteger, listContestants } from './method/tables.ts'

const MESSAGE_BYTES = 32
const DEALER_COUNT = 1000

function roundTripStarters(): Record<string, () => Promise<Required<Runner>>> {
  const all = {
    ...cContestants(cProgram('requests')),
    ...libraryContestants(),
    'czmq, `spin: 0`': czmqWith({ SPIN: '0' }),
    ...pythonContestants(),
  }
  return mapValues(all, (program) => async () => {
    const reply = start(program, 'reply', ANY_PORT)
    return createRunner([start(program, 'request', MESSAGE_BYTES, await reply.line())], [reply])
  })
}

/** Measures round trips with the same contestant at both ends. */
export async function measureRoundTrips(): Promise<string> {
  const columns = { rate: 'round trips/s', cpu: 'CPU µs, both ends' }
  const results = await compareRates(roundTripStarters())
  return listContestants({ title: `${MESSAGE_BYTES} B, tcp`, columns, peers: ['C', 'zeromq.js'] }, results)
}

/** Measures the resource usage of a round trip. */
export function measureRoundTripCosts(): Promise<string> {
  return compareCosts('a round trip', roundTripStarters())
}

/** Returns the total time in milliseconds, and the memory per socket in KiB. */
async function runDealers(program: Program, count: number): Promise<{ time: number; memory: number }> {
  const echo = start(cProgram('requests'), 'echo', ANY_PORT)
  const dealers = start(program, 'dealers', count, await echo.line())
  const [seconds, bytes] = [Number(await dealers.line()), Number(await dealers.line())]
  await Promise.all([dealers.stop(), echo.stop()])
  return { time: seconds * 1000, memory: bytes / 1024 }
}

/** Measures many sockets in a new process. Each connects, sends a request and receives the reply. */
export async function measureManySockets(): Promise<string> {
  const count = settings.smoke ? 10 : DEALER_COUNT
  const all = { ...cContestants(cProgram('requests')), ...libraryContestants(), ...pythonContestants() }
  const jobs = mapValues(all, (program) => async () => {
    const [few, many] = [await runDealers(program, count), await runDealers(program, 4 * count)]
    return { ...few, later: (4 * many.memory - few.memory) / 3 }
  })
  const title = `${formatInteger(count)} sockets, one round trip each`
  const columns = {
    time: 'milliseconds',
    memory: 'KiB per socket',
    later: `KiB per socket, next ${formatInteger(3 * count)}`,
  }
  return listContestants({ title, columns, peers: ['C'] }, await compareJobs(jobs))
}
