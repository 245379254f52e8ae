// Passes SFTP requests from stdin to stdout in rounds, and appends their types to a file, one line for each round.
// A round is held back until it is complete, so a client that needs more round trips never gets its reply.
//
//   node sftp-rounds.mjs LOG REQUESTS_OF_EACH_ROUND...

import { appendFileSync } from 'node:fs'

const [log = '', ...counts] = process.argv.slice(2)
const round = []
let rest = Buffer.alloc(0)

for await (const chunk of process.stdin) {
  rest = Buffer.concat([rest, chunk])
  while (rest.length >= 4 && rest.length >= 4 + rest.readUInt32BE()) {
    const length = 4 + rest.readUInt32BE()
    round.push(rest.subarray(0, length))
    rest = rest.subarray(length)
    if (round.length < Number(counts[0] ?? 1)) continue
    counts.shift()
    appendFileSync(log, `${round.map((packet) => packet[4]).join(' ')}\n`)
    process.stdout.write(Buffer.concat(round.splice(0)))
  }
}
