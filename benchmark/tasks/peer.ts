// Runs one side of a contestant: `peer.ts source CONTESTANT LOAD [PORT]`, or `peer.ts worker CONTESTANT LOAD ADDRESS`.
// Each prints a line when it is ready. The source then reads counts of tasks from stdin.

import { check, serveTurns } from '../method/turns.ts'
import type { Source } from './contestant.ts'
import { CONTESTANTS, type ContestantName } from './contestants.ts'
import { expect, LOADS, type Load, type LoadName, type Task } from './loads.ts'

const [role, name, loadName, address = ''] = process.argv.slice(2)
const contestant = CONTESTANTS[name as ContestantName]
const load: Load = LOADS[loadName as LoadName]

async function runInTurn(source: Source, tasks: Task[]): Promise<number> {
  let sum = 0
  for (const task of tasks) sum += await (source.run ? source.run(task) : source.map([task]))
  return sum
}

if (role === 'worker') {
  await contestant.serve?.(load, address)
  console.log('ready')
} else {
  const source = await contestant.open(load, address)
  // The tasks are created once, during the warm-up
  const created: Task[] = []
  console.log(source.address)
  await serveTurns(async (count) => {
    while (created.length < count) created.push(load.createTask(created.length))
    const tasks = created.slice(0, count)
    const sum = await (load.isSerial ? runInTurn(source, tasks) : source.map(tasks))
    check(
      sum,
      tasks.reduce((total, task) => total + expect(task), 0),
    )
  })
  process.exit(0)
}
