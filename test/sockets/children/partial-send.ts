import { setTimeout as sleep } from 'node:timers/promises'
import { isMainThread, Worker, workerData } from 'node:worker_threads'
import { Context, Pull, Push } from '../../../src/index.ts'

/**
 * Prints how many of three messages arrive after a peer in another thread has disconnected in the middle of a
 * multipart message. That depends on timing, so there are several rounds, each with a different delay.
 * The argument is their number.
 */

const ROUNDS = Number(process.argv[2])
const FRAMES = Array.from({ length: 40 }, () => Buffer.alloc(2 << 20))

interface Task {
  address: string
  /** The first cell becomes 1 just before the message is sent. */
  cells: Int32Array
  delay: number
}

if (isMainThread) for (let round = 0; round < ROUNDS; round++) console.log(await arrivedAfter(round))
else leaveAfter(workerData as Task)

async function arrivedAfter(delay: number): Promise<number> {
  using push = new Push({ context: new Context(), linger: 0 })
  const address = await push.bind('tcp://127.0.0.1:*')
  const cells = new Int32Array(new SharedArrayBuffer(4))
  const worker = new Worker(new URL(import.meta.url), { workerData: { address, cells, delay } })
  const ended = new Promise((resolve) => worker.once('exit', resolve))
  while (!push.writable) await sleep(1)
  Atomics.store(cells, 0, 1)
  Atomics.notify(cells, 0)
  push.trySend(FRAMES)
  await ended
  while (push.writable) await sleep(1)
  using next = new Pull({ context: new Context() })
  next.connect(address)
  while (!push.writable) await sleep(1)
  const sent = ['one', 'two', 'three'].map((text) => push.trySend([text, 'x']))
  let arrived = 0
  while (arrived < sent.length && (await next.receive({ timeout: 30_000 }).catch(() => null))) arrived++
  return arrived
}

function leaveAfter({ address, cells, delay }: Task): void {
  const pull = new Pull({ context: new Context(), linger: 0, receiveHighWaterMark: 0 })
  pull.connect(address)
  Atomics.wait(cells, 0, 0)
  Atomics.wait(cells, 0, 1, delay)
  pull.close()
}
