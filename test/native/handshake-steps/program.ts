// Runs the cells of the setup in the first argument, for the events in the others. It prints the name of each event
// before it begins. After an event with cells that fail, it prints those, and stops.

import { temporaryFolder } from '../../helpers/folder.ts'
import { Batches } from './batch.ts'
import { Credentials } from './credentials.ts'
import { watchWarnings } from './outcome.ts'
import { type EventName, parseSetup } from './scope.ts'

const [name = '', ...events] = process.argv.slice(2)
const setup = parseSetup(name)
watchWarnings()
const batches = new Batches(setup, await Credentials.create(setup, temporaryFolder()))
for (const event of events) {
  console.log(event)
  const failures = await batches.run(event as EventName)
  for (const failure of failures) console.log(failure)
  if (failures.length > 0) break
}
