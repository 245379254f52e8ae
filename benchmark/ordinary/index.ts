// Compares czmq with zeromq.js in the ways that ordinary programs use sockets. Both ends use the same library.

import { libraryContestants } from '../contestants.ts'
import { compareRates, mapValues, type Runner } from '../method/compare.ts'
import { createRunner, type Program, start } from '../method/programs.ts'
import { tabulate } from '../method/tables.ts'
import type { Row } from './programs.ts'

/** Returns a table of the rows' rates. */
export function measureOrdinaryUse(rows: Readonly<Record<string, Row>>): Promise<string> {
  const all = libraryContestants('ordinary.ts')
  return tabulate(
    { title: 'messages per second', peers: ['zeromq.js'], showsCpu: true },
    rows,
    (row, title) =>
      compareRates(
        mapValues(all, (program) => () => startPair(program, row, title)),
        { ...row, step: row.count },
      ),
  )
}

async function startPair(program: Program, row: Row, title: string): Promise<Runner> {
  const server = start(program, title)
  const runner = createRunner([start(program, title, await server.line())], [server])
  return {
    ...runner,
    async run(count) {
      await runner.run(count)
      if (row.waitsForServer) for (let done = 0; done < count; done += row.count) await server.line()
    },
  }
}
