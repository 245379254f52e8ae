// The contestants that use ZeroMQ, over TCP. The plain sockets neither order nor repeat anything.

import type { Contestant, Result } from './contestant.ts'
import { LARGE_BYTES, type Task, work } from './loads.ts'

const ANY_PORT = 'tcp://127.0.0.1:*'
const LARGE_HIGH_WATER_MARK = 8

type Library = Pick<typeof import('czmq'), 'Pull' | 'Push'>

export const dispatcher: Contestant = {
  async open() {
    const tasks = new (await import('czmq')).Dispatcher<Task, Result>()
    return {
      address: await tasks.bind(ANY_PORT),
      async map(items) {
        let sum = 0
        for await (const { n } of tasks.map(items)) sum += n
        return sum
      },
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
