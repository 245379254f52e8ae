import { Engines } from '@czmq/engine'

function double(value: number): number {
  if (value === 2) process.kill(process.pid, 'SIGKILL')
  return 2 * value
}

await using engines = await Engines.start({ count: 1 })
for await (const outcome of engines.map(double, [1, 2, 3], { retries: 1 }).settled())
  console.log(outcome.status === 'fulfilled' ? outcome.value : 'failed')
console.log(engines.at(0)?.statistics.died, 'deaths')
