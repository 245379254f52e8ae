import { deepEqual, ok } from 'node:assert/strict'
import { setImmediate as settle } from 'node:timers/promises'
import type { StartSettings } from '../../src/engines/start.ts'
import { range } from '../items.ts'
import { createEcho, SimulatedHost } from './simulated-engines.ts'

/** Runs `count` maps at once, and returns the CPU time in microseconds. */
async function measureMaps(count: number, settings: StartSettings): Promise<number> {
  const host = new SimulatedHost()
  const engines = await host.startEngines(2, settings)
  const echo = createEcho()
  const before = process.cpuUsage()

  let unfinished = count
  const maps = range(count).map(() =>
    engines
      .map(echo, [1, 2, 3])
      .toArray()
      .finally(() => unfinished--),
  )
  while (unfinished > 0) {
    for (const job of [...host.jobs]) host.reply(job, 1)
    await settle()
  }

  const { user, system } = process.cpuUsage(before)
  deepEqual(new Set((await Promise.all(maps)).map(String)), new Set(['1,2,3']))
  return user + system
}

describe('many maps at once', () => {
  for (const [title, settings] of Object.entries({
    'by default': {},
    'with concurrency': { concurrency: 4 },
    'with maxTasks': { maxTasks: 20 },
  }))
    it(`take about ten times the CPU time if there are ten times as many, ${title}`, async () => {
      let tenRuns = 0
      for (const _ of range(10)) tenRuns += await measureMaps(1000, settings)
      const oneRun = await measureMaps(10_000, settings)
      // Quadratic growth would make this ratio 10
      ok(oneRun < 3 * tenRuns, `10,000 maps took ${oneRun} µs at once, and ${tenRuns} µs in ten runs`)
    })
})
