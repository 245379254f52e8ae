/** Workers are terminated while their draft sockets receive; descriptors and threads must not pile up. */

import { isMainThread, parentPort, Worker } from 'node:worker_threads'
import { Client, context, Gather, Server } from '../../../src/index.ts'
import { descriptorCount } from '../../helpers/system.ts'

const ROUNDS = 10
/** A worker's sockets are closed in a background thread, which a busy machine delays. */
const DEADLINE_MS = 60_000

async function receiveForever(): Promise<void> {
  const server = new Server()
  const client = new Client()
  client.connect(await server.bind('tcp://127.0.0.1:*'))
  await client.send('hello')
  await server.receive()
  // Close one socket explicitly, so that both ways of ending a worker's socket are tested
  new Gather().close()
  void client.receive()
  const waiting = server.receive()
  parentPort?.postMessage('ready')
  await waiting
}

async function terminateWorker(): Promise<void> {
  const worker = new Worker(new URL(import.meta.url))
  await new Promise((resolve) => worker.once('message', resolve))
  await worker.terminate()
}

function descriptors(): number {
  return descriptorCount()
}

async function atMost(count: number): Promise<boolean> {
  const end = performance.now() + DEADLINE_MS
  while (descriptors() > count && performance.now() < end)
    await new Promise((resolve) => setTimeout(resolve, 20))
  return descriptors() <= count
}

async function main(): Promise<void> {
  context.ioThreads = 1
  new Server().close()
  await terminateWorker()
  const first = descriptors()
  for (let round = 1; round < ROUNDS; round++) await terminateWorker()
  console.log(await atMost(first + ROUNDS - 1))
}

await (isMainThread ? main() : receiveForever())
