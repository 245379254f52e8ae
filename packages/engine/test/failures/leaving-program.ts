// Prints the pids of its engines, and then exits in a given way, possibly while they are busy. Usage: node
// leaving-program.ts HOW LANGUAGE…

import { once } from 'node:events'
import { Engines } from '../../src/index.ts'
import { TASKS, type Tasks } from './tasks.ts'

const [how = '', ...languages] = process.argv.slice(2) as [string, ...('node' | 'python')[]]
const started = await Promise.all(
  languages.map(async (language) => ({ language, engines: await Engines.start({ language, count: 1 }) })),
)
const onEach = <T>(choose: (tasks: Tasks) => (...args: number[]) => T, ...args: number[]) =>
  Promise.all(started.map(({ language, engines }) => engines.run(choose(TASKS[language]), ...args)))

const helpers = await onEach(({ startHelper }) => startHelper)
const pids = started.flatMap(({ engines }) => [...engines].map(({ info }) => info.pid))
const interrupted = how === 'interrupt' && once(process, 'SIGINT').then(() => console.log('interrupted'))
console.log(JSON.stringify([...pids, ...helpers]))

if (how === 'interrupt') {
  // A signal listener does not keep the program alive
  const keepAlive = setInterval(() => {}, 1000)
  const [results] = await Promise.all([onEach(({ rest }) => rest, 1000), interrupted])
  clearInterval(keepAlive)
  console.log(JSON.stringify(results))
  for (const { engines } of started) await engines.close()
} else if (how !== 'forget') {
  onEach(({ loop }) => loop).catch(() => {})
  if (how === 'exit') setTimeout(() => process.exit(3), 50)
  if (how === 'throw')
    setTimeout(() => {
      throw new Error('on purpose')
    }, 50)
}
