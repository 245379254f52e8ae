// The rows of the tables: what a client does, and how it checks the results.

import type { Plan } from '../method/compare.ts'
import { check } from '../method/turns.ts'
import { type Client, PROXY_COUNT } from './contestant.ts'

type Work = (count: number) => Promise<unknown>

/** A row of the tables. */
export interface Measurement extends Plan {
  readonly usesIpc?: boolean
  /** Whether to keep the cores awake. If both ends mostly sleep, waking a core takes longer than a call. */
  readonly keepsCoresAwake?: boolean
  /** Resolves to the function that does the operations, or to undefined if the client lacks the feature. */
  prepare(connect: () => Promise<Client>): Promise<Work | undefined>
}

const MIB = 1024 * 1024
const IN_FLIGHT = 64
const BATCH = 1000
/**
 * Calls get a longer warm-up. While V8 compiles on the same cores, a rate can look steady for a second, and
 * then double.
 */
const CALL_PLAN = { warmUp: 15_000, warmUpMs: 2500 }

function withClient(createWork: (client: Client) => Work | undefined, plan: Plan = {}): Measurement {
  return { ...plan, prepare: async (connect) => createWork(await connect()) }
}

/** Returns work that keeps a fixed number of calls in flight. Each must resolve to its `expected` value. */
function inFlight(
  concurrency: number,
  call: (index: number) => Promise<unknown> | undefined,
  expected = (index: number) => index + 1,
): Work {
  return (count) => {
    let next = 0
    const callInTurn = async (): Promise<void> => {
      for (let index = next++; index < count; index = next++) check(await call(index), expected(index))
    }
    return Promise.all(Array.from({ length: concurrency }, callInTurn))
  }
}

function batches(client: Client): Work {
  return async (count) => {
    for (let done = 0; done < count; done += BATCH) check((await client.batch?.(BATCH))?.at(-1), BATCH)
  }
}

const sequential = withClient((client) => inFlight(1, (index) => client.add(index, 1)), CALL_PLAN)

const streamItems = withClient(
  (client) => client.stream && (async (count) => check(await client.stream?.(count), count)),
)

const attachments = withClient(
  (client) => {
    const bytes = new Uint8Array(MIB).fill(1)
    return inFlight(
      8,
      () => client.size(bytes),
      () => MIB,
    )
  },
  // A turn must be much longer than one full garbage collection
  { warmUp: 100, step: 8, turnMs: 250 },
)

const connecting: Measurement = {
  warmUp: 200,
  prepare: async (connect) =>
    inFlight(1, async (index) => {
      const client = await connect()
      const sum = await client.add(index, 1)
      await client.close()
      return sum
    }),
}

/** Returns a row whose clients take turns to keep `concurrency` calls in flight together. */
function sharedLoad(clientCount: number, concurrency: number): Measurement {
  return {
    ...CALL_PLAN,
    prepare: async (connect) => {
      const clients = await Promise.all(Array.from({ length: clientCount }, connect))
      return inFlight(concurrency, (index) => clients[index % clientCount]?.add(index, 1))
    },
  }
}

/** The rows that vary the number of clients and of calls in flight. */
export const LOAD_ROWS: Record<string, Measurement> = Object.fromEntries(
  [1, 50].flatMap((clients) =>
    [1, 8, 64, 512].map((calls) => [
      `${clients === 1 ? 'one client' : `${clients} clients`}, ${calls} in flight`,
      sharedLoad(clients, calls),
    ]),
  ),
)

/** The rows that are published both with and without encryption. */
export const CALL_ROWS: Record<string, Measurement> = {
  'sequential calls, idle cores': sequential,
  [`${IN_FLIGHT} calls in flight`]: withClient(
    (client) => inFlight(IN_FLIGHT, (index) => client.add(index, 1)),
    CALL_PLAN,
  ),
}

/** The rows that are published with encryption. */
export const MAIN_ROWS: Record<string, Measurement> = {
  'sequential calls, cores kept awake': { ...sequential, keepsCoresAwake: true },
  ...CALL_ROWS,
  'stream items': streamItems,
  'attachments of 1 MiB, 8 in flight': attachments,
  'connecting and a first call': connecting,
}

/** The rows that compare direct sockets with libzmq. */
export const TRANSPORT_ROWS: Record<string, Measurement> = { ...CALL_ROWS, 'stream items': streamItems }

/** The rows whose system calls are counted. */
export const COST_ROWS: Record<string, Measurement> = {
  'sequential calls, idle cores': sequential,
  'connecting and a first call': connecting,
}

/** All rows, by title. */
export const ALL_ROWS: Record<string, Measurement> = {
  ...MAIN_ROWS,
  ...LOAD_ROWS,
  [`calls in batches of ${BATCH}`]: withClient((client) => client.batch && batches(client), { step: BATCH }),
  'one-way calls': withClient(
    (client) => client.oneway && (async (count) => check(await client.oneway?.(count), count)),
  ),
  [`calls with schemas, ${IN_FLIGHT} in flight`]: withClient(
    (client) => client.addChecked && inFlight(IN_FLIGHT, (index) => client.addChecked?.(index, 1)),
    CALL_PLAN,
  ),
  [`calls with a disposable instance each, ${IN_FLIGHT} in flight`]: withClient(
    (client) =>
      client.addOnNewInstance && inFlight(IN_FLIGHT, (index) => client.addOnNewInstance?.(index, 1)),
    CALL_PLAN,
  ),
  'sequential callbacks': withClient(
    (client) => client.callbacks && (async (count) => check(await client.callbacks?.(count), count)),
    CALL_PLAN,
  ),
  'attachments over IPC': { ...attachments, usesIpc: true },
  [`calls of ${PROXY_COUNT} proxies, ${IN_FLIGHT} in flight`]: withClient((client) => {
    const adders = client.adders?.(PROXY_COUNT)
    return adders && inFlight(IN_FLIGHT, (index) => adders[index % PROXY_COUNT]?.(index, 1))
  }),
}
