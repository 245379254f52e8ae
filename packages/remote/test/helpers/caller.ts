// A client in a child process. Usage: `caller.ts ADDRESS`.
// Acquires a resource that the daemon tracks, reads from a stream, and then waits.
import { Context } from '../../src/index.ts'
import { applyDefaultTransport } from './default-transport.ts'

applyDefaultTransport()

interface Tracker {
  track(): void
  endless(): AsyncGenerator<number>
  never(): Promise<void>
}

const [, , address = ''] = process.argv
const com = new Context({
  timeout: 60_000,
  connectTimeout: 60_000,
  heartbeat: { interval: 200, timeout: 60_000 },
})
const tracker = com.connect<Tracker>(address, 'com.foo.tracker')
await tracker.track()
for await (const _ of tracker.endless()) break
const stream = await tracker.endless()
await stream.next()
tracker.never().catch(() => undefined)
await tracker.track()
console.log('ready')
