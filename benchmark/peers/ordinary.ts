// One end of a row of the ordinary benchmark: `ordinary.ts LIBRARY ROW [ENDPOINT]`. With an endpoint, it is
// the client, and reads counts from stdin.

import { createRequire } from 'node:module'
import { isAbsolute } from 'node:path'
import { serveTurns } from '../method/turns.ts'
import type { Library } from '../ordinary/programs.ts'
import { ROUND_TRIPS } from '../ordinary/round-trips.ts'
import { ROWS, VARIANTS } from '../ordinary/rows.ts'
import { SIZES } from '../ordinary/sizes.ts'

const [name = '', title = '', endpoint] = process.argv.slice(2)
const row = ROWS[title] ?? VARIANTS[title] ?? SIZES[title] ?? ROUND_TRIPS[title]
if (!row) throw new Error(`Unknown row: ${title}`)
const isCzmq = name !== 'zeromq'
// Resolve from the library's own folder, because it may be another checkout
const require = createRequire(isAbsolute(name) ? name : import.meta.url)
const loadV5 = (): unknown => require(isCzmq ? 'czmq/v5-compat' : 'zeromq/v5-compat')
const zmq = { ...(await import(name)), isCzmq, loadV5 } as Library

if (endpoint === undefined) console.log(await row.server(zmq, () => console.log('done')))
else {
  const step = row.client(zmq, endpoint)
  await serveTurns(async (count) => {
    for (let done = 0; done < count; done += row.count) await step()
  })
}
