// The server or client of a measurement: `peer.ts CONTESTANT serve ADDRESS`, or `peer.ts CONTESTANT
// MEASUREMENT ADDRESS COUNT`. The client prints the elapsed seconds and its CPU time in microseconds.
import { once } from 'node:events'
import { type Contestant, load } from './contestant.ts'
import { measurements } from './measurements.ts'

const [, , name = '', role = '', address = '', count = '0'] = process.argv
const { contestant } = await load<{ contestant: Contestant }>(`./${name}.ts`)

async function serve(): Promise<void> {
  console.log(`${process.pid} ${await contestant.serve(address)}`)
  process.stdin.resume()
  await once(process.stdin, 'close')
  process.exit(0)
}

async function measure(): Promise<void> {
  const before = process.cpuUsage()
  const time = await measurements[role]?.run(contestant, address, Number(count))
  const { user, system } = process.cpuUsage(before)
  console.log(JSON.stringify([time ?? null, user + system]))
  process.exit(0)
}

await (role === 'serve' ? serve() : measure())
