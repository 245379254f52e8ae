// Preloaded into an agent, so that a test controls its lease. The agent's wall clock is ahead by the ms in the
// file that CLOCK_OFFSET_FILE names. Its periodic checks, which a long lease would make rare, run often.

import { readFileSync, rmSync, writeFileSync } from 'node:fs'

const [LONG_INTERVAL_MS, SHORT_INTERVAL_MS] = [30_000, 300]
const { now } = Date
const { setInterval } = globalThis

Date.now = () => now() + Number(readFileSync(String(process.env.CLOCK_OFFSET_FILE), 'utf8'))
Object.assign(globalThis, {
  setInterval: (/** @type {() => void} */ callback, /** @type {number} */ ms) =>
    setInterval(callback, ms >= LONG_INTERVAL_MS ? SHORT_INTERVAL_MS : ms),
})

// SIGUSR2 suspends the agent, and a file shows that. A SIGSTOP from outside could fall between the agent's look
// at the clock and its write, which no lease can protect
process.on('SIGUSR2', () => {
  const marker = `${process.env.CLOCK_OFFSET_FILE}.suspended`
  writeFileSync(marker, '')
  process.kill(process.pid, 'SIGSTOP')
  rmSync(marker)
})
