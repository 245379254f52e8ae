// Sends numbered messages, prints `sent`, and ends as its job says.

import { once } from 'node:events'
import { writeSync } from 'node:fs'
import { isMainThread, parentPort, Worker } from 'node:worker_threads'
import type { Job } from './plan.ts'
import { finish, open, send } from './sending.ts'

const job: Job = JSON.parse(String(process.argv[2]))
const print = (line: string): void => void writeSync(1, `${line}\n`)

if (job.ending !== 'terminated worker') {
  const sender = open(job)
  await send(job, sender, print)
  await finish(job, sender, print)
  if (job.ending === 'process.exit') process.exit(0)
  // Exit must not deliver what `end` has missed. But an unpatched peer needs its connection until it has read everything
  if (job.ending === 'end' && job.library === 'czmq') process.kill(process.pid, 'SIGKILL')
} else if (isMainThread) {
  const worker = new Worker(String(process.argv[1]), { argv: process.argv.slice(2) })
  await once(worker, 'message')
  await worker.terminate()
} else {
  const sender = open(job)
  await send(job, sender, print)
  setInterval(() => sender, 1000)
  parentPort?.postMessage('sent')
}
