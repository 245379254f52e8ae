import { median } from '../measure.ts'
import type { Client, Contestant } from './contestant.ts'
import { PROXY_COUNT } from './contestant.ts'
import {
  CAPACITY_PER_SECOND,
  DEADLINE_MS,
  measureOverload,
  type Outcome,
  OVERLOAD_FACTOR,
} from './overload.ts'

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
  keepsCoresAwake?: boolean
  run(contestant: Contestant, address: string, count: number): Promise<number | null>
}

const MIB = 1024 * 1024
const IN_FLIGHT = 64
const BATCH = 1000

/** Returns the number of unmeasured warm-up operations. V8 optimises the call path for about 5,000 calls. */
export const warmUpCount = (count: number): number => Math.ceil(count / 2)

/**
 * The end of a round runs other code, such as the two-way call after the one-way calls. V8 then discards its
 * optimised code. With a single round, the measurement would time the compiler.
 */
const WARM_UP_ROUNDS = 5

/** Returns the seconds that `count` operations take after a warm-up. */
async function measureSeconds(
  work: (count: number) => Promise<unknown>,
  count: number,
  afterWarmUp?: () => void,
): Promise<number> {
  for (let round = 0; round < WARM_UP_ROUNDS; round++)
    await work(Math.ceil(warmUpCount(count) / WARM_UP_ROUNDS))
  afterWarmUp?.()
  const start = performance.now()
  await work(count)
  return (performance.now() - start) / 1000
}

/** Makes `count` sequential calls, and returns their median duration in seconds, multiplied by `count`. */
async function measureMedianSeconds(
  call: (index: number) => Promise<unknown>,
  count: number,
): Promise<number> {
  await inFlight(warmUpCount(count), 1, call)
  const times = new Float64Array(count)
  for (let index = 0; index < count; index++) {
    const start = performance.now()
    await call(index)
    times[index] = performance.now() - start
  }
  return (median([...times]) * count) / 1000
}

type Work = (client: Client) => ((count: number) => Promise<unknown>) | undefined

function withClient(work: Work): Measurement['run'] {
  return async (contestant, address, count) => {
    const client = await contestant.connect(address)
    const task = work(client)
    const time = task ? await measureSeconds(task, count) : null
    await client.close()
    return time
  }
}

/** Runs `count` operations, with a fixed number of them in flight. */
async function inFlight(
  count: number,
  concurrency: number,
  one: (index: number) => Promise<unknown>,
): Promise<void> {
  let next = 0
  const worker = async (): Promise<void> => {
    while (next < count) await one(next++)
  }
  await Promise.all(Array.from({ length: concurrency }, worker))
}

const attachments = (transport: 'tcp' | 'ipc'): Measurement => ({
  title: `attachments of 1 MiB, 8 in flight, ${transport}`,
  unit: 'MB/s',
  // A run must be much longer than one full garbage collection
  count: 1000,
  transport,
  run: withClient((client) => {
    const bytes = new Uint8Array(MIB)
    return (count) => inFlight(count, 8, () => client.size(bytes))
  }),
})

/**
 * Returns a row for one result of an overloaded service. The table divides the count by the result of `run`.
 */
const overloadRow = (title: string, unit: string, select: (outcome: Outcome) => number): Measurement => ({
  title: `${OVERLOAD_FACTOR} times the service's capacity: ${title}`,
  unit,
  count: 15_000,
  transport: 'tcp',
  async run(contestant, address, count) {
    const client = await contestant.connect(address)
    const outcome = client.work && (await measureOverload(client.work.bind(client), count))
    await client.close()
    return outcome ? count / Math.max(select(outcome), 1e-6) : null
  },
})

const sequential: Measurement = {
  title: 'sequential calls, median',
  unit: 'calls/s',
  count: 10_000,
  transport: 'tcp',
  async run(contestant, address, count) {
    const client = await contestant.connect(address)
    const time = await measureMedianSeconds((index) => client.add(index, 1), count)
    await client.close()
    return time
  },
}

/** All measurements, by name. */
export const measurements: Record<string, Measurement> = {
  sequential: { ...sequential, keepsCoresAwake: true },
  'sequential-idle': { ...sequential, title: `${sequential.title}, idle cores` },
  'in-flight': {
    title: `${IN_FLIGHT} calls in flight`,
    unit: 'calls/s',
    count: 30_000,
    transport: 'tcp',
    run: withClient((client) => (count) => inFlight(count, IN_FLIGHT, (index) => client.add(index, 1))),
  },
  batch: {
    title: `batches of ${BATCH} calls`,
    unit: 'calls/s',
    count: 200_000,
    transport: 'tcp',
    run: withClient(
      (client) =>
        client.batch &&
        ((count) => inFlight(Math.ceil(count / BATCH), 1, () => client.batch?.(BATCH) ?? Promise.resolve())),
    ),
  },
  oneway: {
    title: 'one-way calls',
    unit: 'calls/s',
    count: 150_000,
    transport: 'tcp',
    run: withClient((client) => client.oneway && (async (count) => client.oneway?.(count))),
  },
  stream: {
    title: 'stream items',
    unit: 'items/s',
    count: 150_000,
    transport: 'tcp',
    run: withClient((client) => client.stream && (async (count) => client.stream?.(count))),
  },
  'attachments-ipc': attachments('ipc'),
  'attachments-tcp': attachments('tcp'),
  connect: {
    title: 'connecting and a first call',
    unit: 'clients/s',
    count: 200,
    transport: 'tcp',
    run: (contestant, address, count) =>
      measureSeconds(
        (some) =>
          inFlight(some, 1, async () => {
            const client = await contestant.connect(address)
            await client.add(1, 2)
            await client.close()
          }),
        count,
        // The first full garbage collection takes a tenth of this short run. Whether it would come before or
        // during the run depends on the amount of code that the contestant has loaded
        () => globalThis.gc?.(),
      ),
  },
  overload: overloadRow(
    `completed within ${DEADLINE_MS} ms`,
    '% of its capacity',
    ({ completed }) => (100 * completed) / CAPACITY_PER_SECOND,
  ),
  'overload-memory': overloadRow('peak resident memory', 'MiB', ({ memory }) => memory / MIB),
  proxies: {
    title: `${PROXY_COUNT} proxies of one daemon, ${IN_FLIGHT} calls in flight`,
    unit: 'calls/s',
    count: 20_000,
    transport: 'tcp',
    run: withClient((client) => {
      const adders = client.adders?.(PROXY_COUNT)
      return (
        adders &&
        ((count) =>
          inFlight(count, IN_FLIGHT, (index) => adders[index % PROXY_COUNT]?.(index, 1) ?? Promise.resolve()))
      )
    }),
  },
}
