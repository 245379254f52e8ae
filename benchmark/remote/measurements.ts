import { median } from '../measure.ts'
import type { Client, Contestant } from './contestant.ts'
import { PROXIES } from './contestant.ts'
import { CAPACITY, DEADLINE, FACTOR, type Outcome, overload } from './overload.ts'

/**
 * A row of the tables. `run` resolves to the seconds taken, or to null if the contestant lacks the feature.
 */
export interface Measurement {
  title: string
  unit: string
  /** The number of operations per run. */
  count: number
  transport: 'tcp' | 'ipc'
  /** Whether to keep the cores awake. If both ends mostly sleep, waking a core takes longer than a call. */
  sleeps?: boolean
  run(contestant: Contestant, address: string, count: number): Promise<number | null>
}

const MIB = 1024 * 1024
const IN_FLIGHT = 64
const BATCH = 1000

/** Returns the number of unmeasured warm-up operations. V8 optimises the call path for about 5,000 calls. */
export const warmUp = (count: number): number => Math.ceil(count / 2)

/** Returns the seconds that `count` operations take after a warm-up. */
async function seconds(work: (count: number) => Promise<unknown>, count: number): Promise<number> {
  await work(warmUp(count))
  const start = performance.now()
  await work(count)
  return (performance.now() - start) / 1000
}

/** Makes `count` sequential calls, and returns their median duration in seconds, multiplied by `count`. */
async function typicalSeconds(call: (index: number) => Promise<unknown>, count: number): Promise<number> {
  await inFlight(warmUp(count), 1, call)
  const times = new Float64Array(count)
  for (let index = 0; index < count; index++) {
    const start = performance.now()
    await call(index)
    times[index] = performance.now() - start
  }
  return (median([...times]) * count) / 1000
}

type Work = (client: Client) => ((count: number) => Promise<unknown>) | undefined

function ofClient(work: Work): Measurement['run'] {
  return async (contestant, address, count) => {
    const client = await contestant.connect(address)
    const task = work(client)
    const time = task ? await seconds(task, count) : null
    await client.close()
    return time
  }
}

/** Runs `count` operations, with a fixed number of them in flight. */
async function inFlight(
  count: number,
  most: number,
  one: (index: number) => Promise<unknown>,
): Promise<void> {
  let next = 0
  const worker = async (): Promise<void> => {
    while (next < count) await one(next++)
  }
  await Promise.all(Array.from({ length: most }, worker))
}

const attachments = (transport: 'tcp' | 'ipc'): Measurement => ({
  title: `attachments of 1 MiB, 8 in flight, ${transport}`,
  unit: 'MB/s',
  count: 300,
  transport,
  run: ofClient((client) => {
    const bytes = new Uint8Array(MIB)
    return (count) => inFlight(count, 8, () => client.size(bytes))
  }),
})

/**
 * Returns a row for one result of an overloaded service. The table divides the count by the result of `run`.
 */
const overloaded = (title: string, unit: string, figure: (outcome: Outcome) => number): Measurement => ({
  title: `${FACTOR} times the load that a service can serve: ${title}`,
  unit,
  count: 15_000,
  transport: 'tcp',
  async run(contestant, address, count) {
    const client = await contestant.connect(address)
    const outcome = client.work && (await overload(client.work.bind(client), count))
    await client.close()
    return outcome ? count / Math.max(figure(outcome), 1e-6) : null
  },
})

const sequential: Measurement = {
  title: 'one call after the other, median',
  unit: 'calls/s',
  count: 10_000,
  transport: 'tcp',
  async run(contestant, address, count) {
    const client = await contestant.connect(address)
    const time = await typicalSeconds((index) => client.add(index, 1), count)
    await client.close()
    return time
  },
}

/** All measurements, by name. */
export const measurements: Record<string, Measurement> = {
  sequential: { ...sequential, sleeps: true },
  'sequential-idle': { ...sequential, title: `${sequential.title}, idle cores` },
  'in-flight': {
    title: `${IN_FLIGHT} calls in flight`,
    unit: 'calls/s',
    count: 30_000,
    transport: 'tcp',
    run: ofClient((client) => (count) => inFlight(count, IN_FLIGHT, (index) => client.add(index, 1))),
  },
  batch: {
    title: `batches of ${BATCH} calls`,
    unit: 'calls/s',
    count: 200_000,
    transport: 'tcp',
    run: ofClient(
      (client) =>
        client.batch &&
        ((count) => inFlight(Math.ceil(count / BATCH), 1, () => client.batch?.(BATCH) ?? Promise.resolve())),
    ),
  },
  oneway: {
    title: 'calls without an answer',
    unit: 'calls/s',
    count: 150_000,
    transport: 'tcp',
    run: ofClient((client) => client.oneway && (async (count) => client.oneway?.(count))),
  },
  stream: {
    title: 'items of a stream',
    unit: 'items/s',
    count: 150_000,
    transport: 'tcp',
    run: ofClient((client) => client.stream && (async (count) => client.stream?.(count))),
  },
  'attachments-ipc': attachments('ipc'),
  'attachments-tcp': attachments('tcp'),
  connect: {
    title: 'connecting and a first call',
    unit: 'clients/s',
    count: 200,
    transport: 'tcp',
    run: (contestant, address, count) =>
      seconds(
        (some) =>
          inFlight(some, 1, async () => {
            const client = await contestant.connect(address)
            await client.add(1, 2)
            await client.close()
          }),
        count,
      ),
  },
  overload: overloaded(
    `completed within ${DEADLINE} ms`,
    '% of its capacity',
    ({ completed }) => (100 * completed) / CAPACITY,
  ),
  'overload-memory': overloaded('its highest resident memory', 'MiB', ({ memory }) => memory / MIB),
  proxies: {
    title: `${PROXIES} proxies of one daemon, ${IN_FLIGHT} calls in flight`,
    unit: 'calls/s',
    count: 20_000,
    transport: 'tcp',
    run: ofClient((client) => {
      const adders = client.adders?.(PROXIES)
      return (
        adders &&
        ((count) =>
          inFlight(count, IN_FLIGHT, (index) => adders[index % PROXIES]?.(index, 1) ?? Promise.resolve()))
      )
    }),
  },
}
