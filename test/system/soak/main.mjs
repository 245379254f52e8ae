// Soak tests for leaks: `node test/system/soak/main.mjs [--minutes N] [--only NAME,…] [--jobs N]`. Each
// scenario runs in its own process, which is sampled every second. Prints a line for each scenario and
// column, and writes plots and samples to build/soak. The exit code is 0 if everything is flat, 1 if
// something grows or fails, and 2 if a longer run is needed.

import { parseArgs } from 'node:util'
import { soak } from './run.mjs'
import { defaultScenarios, scenarios } from './scenarios.mjs'

const { values } = parseArgs({
  options: {
    minutes: { type: 'string', default: '1' },
    only: { type: 'string' },
    jobs: { type: 'string', default: '1' },
    out: { type: 'string', default: 'build/soak' },
    interval: { type: 'string', default: '1000' },
    samples: { type: 'string', default: '20' },
  },
})
const names = values.only?.split(',') ?? defaultScenarios
const [minutes, jobs, interval, samples] = [values.minutes, values.jobs, values.interval, values.samples].map(
  Number,
)
if (!(minutes && jobs && interval && samples) || names.some((each) => !Object.hasOwn(scenarios, each))) {
  console.error(`usage: npm test -- soak [--minutes N] [--only ${defaultScenarios.join(',')}] [--jobs N]`)
  process.exit(2)
}
process.exitCode = await soak(names, { seconds: minutes * 60, jobs, interval, samples, folder: values.out })
