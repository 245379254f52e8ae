// One end of a row of the ordinary benchmark: `ordinary.ts LIBRARY ROW [ENDPOINT]`. With an endpoint, it is
// the client. It prints one line for each command on stdin: `cpu` for its CPU time in microseconds, and `turn`
// for the number of messages in a turn.

import { createInterface } from 'node:readline'
import type { Library } from '../ordinary/programs.ts'
import { ROWS } from '../ordinary/rows.ts'

const TURN_MS = 200

const [name = '', title = '', endpoint] = process.argv.slice(2)
const row = ROWS[title]
if (!row) throw new Error(`Unknown row: ${title}`)
const zmq = { ...(await import(name)), isCzmq: name !== 'zeromq' } as Library
const step = endpoint === undefined ? null : row.client(zmq, endpoint)
console.log(step ? 'ready' : await row.server(zmq, () => console.log('done')))

for await (const command of createInterface(process.stdin)) {
  const { user, system } = process.cpuUsage()
  const end = performance.now() + TURN_MS
  let count = 0
  while (command === 'turn' && (count === 0 || (!row.waitsForServer && performance.now() < end))) {
    await step?.()
    count += row.count
  }
  console.log(command === 'cpu' ? user + system : count)
}
process.kill(process.pid, 'SIGKILL')
