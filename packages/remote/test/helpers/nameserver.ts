// A nameserver in a child process. Usage: `nameserver.ts ADDRESS [PEER…]`. With ANNOUNCE=PORT, it announces
// itself. HEARTBEAT_TIMEOUT is in milliseconds. Prints its address, and then reads commands from stdin:
// - `register SERVICE BOOT` registers a service with this nameserver.
// - `list` prints its records.
// - `memory` prints its memory use.
// - `heard` prints the number of peers that it has heard from.
// - `find PORT` discovers a nameserver by its announcements.
import { createInterface } from 'node:readline'
import { Context, NAMESERVER, Nameserver, type NameserverApi } from '../../src/index.ts'
import { applyDefaultTransport } from './default-transport.ts'
import { measureMemory } from './memory.ts'

applyDefaultTransport()

const [, , address = 'tcp://127.0.0.1:*', ...peers] = process.argv
const heartbeat = { interval: 200, timeout: Number(process.env.HEARTBEAT_TIMEOUT ?? 60_000) }
const port = Number(process.env.ANNOUNCE ?? 0)
const names = await Nameserver.start({
  address,
  peers,
  heartbeat,
  insecure: true,
  ...(port > 0 && { announce: { port, interval: 100 } }),
})
const com = new Context()
const self = com.connect<NameserverApi>(names.address.replace('0.0.0.0', '127.0.0.1'), NAMESERVER)

async function answer(command = '', ...args: string[]): Promise<string> {
  if (command === 'register') {
    await self.register('tcp://127.0.0.1:1', ['com.foo.x'], args[0] ?? '', { boot: args[1] ?? '' })
    return 'registered'
  }
  if (command === 'memory') return JSON.stringify(await measureMemory())
  if (command === 'heard') return String(names.peers.heard)
  if (command === 'list')
    return (await self.list())
      .map(({ service, boot }) => `${service}=${boot}`)
      .sort()
      .join(' ')
  await using finder = new Context({
    nameserver: 'lan',
    discovery: { port: Number(args[0]), timeout: 20_000 },
  })
  const { length } = await finder.list()
  return `${finder.nameservers.join()} ${length}`
}

process.once('SIGTERM', () => void Promise.all([com.close(), names.close()]).then(() => process.exit()))
console.log(names.address)
for await (const line of createInterface({ input: process.stdin }))
  console.log(await answer(...line.split(' ')).catch(String))
