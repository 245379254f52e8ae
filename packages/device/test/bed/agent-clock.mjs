// Preloaded into an agent, so that a test can control the agent's lease. `Date.now()` is advanced by the
// number of milliseconds in the file that CLOCK_OFFSET_FILE names. Long intervals are shortened, so that the
// agent's periodic checks run often despite a long lease.

import { readFileSync, rmSync, writeFileSync } from 'node:fs'

const [LONG_INTERVAL_MS, SHORT_INTERVAL_MS] = [30_000, 300]
const { now } = Date
const { setInterval } = globalThis

Date.now = () => now() + Number(readFileSync(String(process.env.CLOCK_OFFSET_FILE), 'utf8'))
Object.assign(globalThis, {
  setInterval: (/** @type {() => void} */ callback, /** @type {number} */ ms) =>
    setInterval(callback, ms >= LONG_INTERVAL_MS ? SHORT_INTERVAL_MS : ms),
})

// On SIGUSR2, the agent creates a marker file and suspends itself. A SIGSTOP from outside could arrive after
// the agent has checked its lease but before it writes to a device, and no lease can prevent that race
process.on('SIGUSR2', () => {
  const marker = `${process.env.CLOCK_OFFSET_FILE}.suspended`
  writeFileSync(marker, '')
  process.kill(process.pid, 'SIGSTOP')
  rmSync(marker)
})
