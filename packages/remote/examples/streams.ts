import { pipeline } from 'node:stream/promises'
import { Context, Daemon } from '@czmq/remote'

const service = {
  async *read(count: number) {
    for (let line = 1; line <= count; line++) yield `line ${line}\n`
  },
}
await using daemon = await Daemon.start({ address: 'tcp://127.0.0.1:*' })
daemon.provide('com.foo.log', service)

await using com = new Context()
const log = com.connect<typeof service>(daemon.address, 'com.foo.log')
for await (const line of log.read(2)) process.stdout.write(line) // line 1, line 2
await pipeline(await log.read(1), process.stdout, { end: false }) // line 1
