// Runs one job with the packages of a checkout: `peer.ts CHECKOUT NAME SIZE`. It prints the elapsed time and this
// process's CPU time, in milliseconds.

import assert from 'node:assert/strict'
import { measureTime } from '../method/compare.ts'
import { JOBS } from './jobs.ts'

async function measure(work: () => Promise<unknown>): Promise<void> {
  const before = process.cpuUsage()
  const time = await measureTime(work)
  const { user, system } = process.cpuUsage(before)
  console.log(JSON.stringify({ time, cpu: (user + system) / 1000 }))
}

const [root = '', name = '', size] = process.argv.slice(2)
const job = JOBS[name]
assert(job, `Unknown job: ${name}`)
await job.run({ root, size: Number(size), measure })
