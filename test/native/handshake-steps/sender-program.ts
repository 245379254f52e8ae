// Opens the first sender of each cell. When its input ends, it prints what they have sent, and exits with open sockets.

import { Credentials } from './credentials.ts'
import type { SenderOrders } from './remote-senders.ts'
import { isIdle } from './scope.ts'
import { createApi, Side } from './side.ts'
import { waitUntil } from './waiting.ts'

const { folder, senders }: SenderOrders = JSON.parse(String(process.argv[2]))
if (senders[0] === undefined) throw new Error('There are no senders')
const { setup, event } = senders[0].cell
const api = createApi(setup, await Credentials.load(setup, folder))
if (setup.flow === 'down') api.startAuthenticator()

const sides = await Promise.all(
  senders.map(async ({ cell, plan, address }) => {
    if (plan.name === 'server') api.allow(plan.domain, plan.listed)
    const side = new Side(plan, api.open(plan))
    await side.attach(address)
    return { cell, side }
  }),
)

console.log('started')
process.stdin.resume()
await waitUntil(() => {
  for (const { cell, side } of sides)
    if (!isIdle(cell) || process.stdin.readableEnded) side.sendFirstMessages()
  return process.stdin.readableEnded
})
process.on('exit', () => {
  console.log(JSON.stringify(Object.fromEntries(sides.map(({ side }) => [side.plan.domain, side.sent]))))
})
if (event === 'senderExits') process.exit(0)
