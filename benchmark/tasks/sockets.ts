// The contestants that use ZeroMQ, over TCP. The plain sockets neither order nor repeat anything.

import type { Dispatcher } from 'czmq'
import type { Contestant, Result } from './contestant.ts'
import { LARGE_BYTES, type Task, work } from './loads.ts'

const ANY_PORT = 'tcp://127.0.0.1:*'
const LARGE_HIGH_WATER_MARK = 8
/** A limit that no task reaches. */
const LIMIT_MS = 60_000
const CALLERS = 100

type Library = Pick<typeof import('czmq'), 'Pull' | 'Push'>

type TaskDispatcher = Dispatcher<Task, Result>

/** A `Dispatcher` that runs many tasks with `runAll`, which resolves to the sum of their results. */
function createDispatcher(runAll: (tasks: TaskDispatcher, items: Task[]) => Promise<number>): Contestant {
  return {
    async open() {
      const tasks = new (await import('czmq')).Dispatcher<Task, Result>()
      return {
        address: await tasks.bind(ANY_PORT),
        map: (items) => runAll(tasks, items),
        run: async (task) => (await tasks.run(task)).n,
      }
    },
    async serve({ sockets = 1 }, address) {
      const { TaskWorker } = await import('czmq')
      for (let count = 0; count < sockets; count++) {
        const worker = new TaskWorker<Task, Result>()
        worker.connect(address)
        void worker.serve(work)
        await worker.waitForPeers(1)
      }
    },
  }
}

async function sumResults(results: AsyncIterable<Result>): Promise<number> {
  let sum = 0
  for await (const { n } of results) sum += n
  return sum
}

/** Calls `run` as the clients of a service do: each awaits its result before its next call. */
async function runAsCallers(tasks: TaskDispatcher, items: Task[]): Promise<number> {
  const left = items.values()
  let sum = 0
  const call = async (): Promise<void> => {
    for (const item of left) {
      const { n } = await tasks.run(item, { timeout: LIMIT_MS })
      sum += n
    }
  }
  await Promise.all(Array.from({ length: CALLERS }, call))
  return sum
}

export const dispatcher: Contestant = createDispatcher((tasks, items) => sumResults(tasks.map(items)))
export const limitedMap: Contestant = createDispatcher((tasks, items) =>
  sumResults(tasks.map(items, { timeLimit: LIMIT_MS })),
)
export const limitedRuns: Contestant = createDispatcher(runAsCallers)

export const requestReply: Contestant = {
  async open() {
    const socket = new (await import('czmq')).Request()
    const run = async (task: Task): Promise<number> => {
      await socket.sendJson(task)
      return (await socket.receiveJson<Result>()).n
    }
    return { address: await socket.bind(ANY_PORT), map: () => Promise.reject(new Error('It is serial')), run }
  },
  async serve(_, address) {
    const socket = new (await import('czmq')).Reply()
    socket.connect(address)
    const reply = async (): Promise<void> => {
      for await (const { value } of socket.json<Task>()) await socket.sendJson(work(value))
    }
    void reply()
  },
}

/** PUSH and PULL, with this many tasks in a message. */
export function pushPull(library: 'czmq' | 'zeromq', batchSize = 1): Contestant {
  const load = (): Promise<Library> => import(library as string) as Promise<Library>
  const isBatched = batchSize > 1
  const answer = (frame: Buffer): unknown => {
    if (frame.length === LARGE_BYTES) return work(frame)
    const value: unknown = JSON.parse(String(frame))
    return isBatched ? (value as Task[]).map(work) : work(value as Task)
  }

  return {
    async open({ isLarge }) {
      const { Pull, Push } = await load()
      const tasks = new Push({ sendHighWaterMark: isLarge ? LARGE_HIGH_WATER_MARK : 1000 })
      const results = new Pull()
      for (const socket of [tasks, results]) await socket.bind(ANY_PORT)

      const send = async (items: Task[]): Promise<void> => {
        for (let index = 0; index < items.length; index += batchSize) {
          const value = isBatched ? items.slice(index, index + batchSize) : items[index]
          await tasks.send(value instanceof Uint8Array ? value : JSON.stringify(value))
        }
      }
      const collect = async (count: number): Promise<number> => {
        let sum = 0
        for (let left = Math.ceil(count / batchSize); left > 0; left--) {
          const value = JSON.parse(String((await results.receive())[0])) as Result | Result[]
          sum += Array.isArray(value) ? value.reduce((total, { n }) => total + n, 0) : value.n
        }
        return sum
      }
      return {
        address: `${tasks.lastEndpoint},${results.lastEndpoint}`,
        map: async (items) => (await Promise.all([collect(items.length), send(items)]))[0],
      }
    },

    async serve({ isLarge }, address) {
      const { Pull, Push } = await load()
      const [from = '', to = ''] = address.split(',')
      const tasks = new Pull({ receiveHighWaterMark: isLarge ? LARGE_HIGH_WATER_MARK : 1000 })
      const results = new Push()
      const connected = new Promise((resolve) => tasks.events.on('handshake', resolve))
      tasks.connect(from)
      results.connect(to)
      const reply = async (): Promise<void> => {
        for await (const [frame] of tasks) await results.send(JSON.stringify(answer(frame as Buffer)))
      }
      void reply()
      await connected
    },
  }
}
