// Runs the programs that its arguments name, like main.c.

import { printf } from './printf.ts'
import * as actors from './programs/actors.ts'
import * as authentication from './programs/authentication.ts'
import * as beacon from './programs/beacon.ts'
import * as extendedTable from './programs/extended-table.ts'
import * as list from './programs/list.ts'
import * as listOfLists from './programs/list-of-lists.ts'
import * as loopReaders from './programs/loop-readers.ts'
import * as loopTimers from './programs/loop-timers.ts'
import * as memory from './programs/memory.ts'
import * as messages from './programs/messages.ts'
import * as pollItems from './programs/poll-items.ts'
import * as poller from './programs/poller.ts'
import * as signals from './programs/signals.ts'
import * as table from './programs/table.ts'

const programs: Record<string, { main: () => void }> = {
  actors,
  authentication,
  beacon,
  'extended-table': extendedTable,
  list,
  'list-of-lists': listOfLists,
  'loop-readers': loopReaders,
  'loop-timers': loopTimers,
  memory,
  messages,
  'poll-items': pollItems,
  poller,
  signals,
  table,
}

for (const name of process.argv.slice(2)) {
  printf('== %s\n', name)
  programs[name]?.main()
}
