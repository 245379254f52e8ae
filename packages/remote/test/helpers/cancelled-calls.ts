// Makes remote calls from a cancelled method, and prints the warnings as JSON. Usage: `cancelled-calls.ts
// KIND`.
import { once } from 'node:events'
import { Context, call, current, Daemon } from '../../src/index.ts'
import { applyDefaultTransport } from './default-transport.ts'

applyDefaultTransport()

type Callback = () => Promise<unknown>

const warnings: string[] = []
process.removeAllListeners('warning').on('warning', (warning) => warnings.push(String(warning)))
const daemon = await Daemon.start({ address: 'tcp://127.0.0.1:*' })
const connect = () => new Context({ timeout: 60_000 }).connect<Service>(daemon.address, 'com.foo.it')
const [writer, other, stop] = [connect(), connect(), new AbortController()]
const listeners: Callback[] = []

interface Service {
  unlock(): void
  listen(listener: Callback): void
  write(onProgress: Callback): Promise<void>
}

daemon.provide('com.foo.it', {
  unlock: () => undefined,
  listen: (listener) => void listeners.push(listener),
  async write(onProgress) {
    const { signal } = current()
    stop.abort()
    await once(signal, 'abort')
    await Promise.allSettled([
      onProgress(),
      call(other, { signal }).unlock(),
      call(other, { detached: true }).unlock(),
    ])
    console.log(JSON.stringify(warnings))
    const calls = process.argv[2] === 'cleanup' ? [other.unlock, other.unlock] : listeners
    await Promise.allSettled(calls.map((each) => each()))
    setImmediate(() => console.log(JSON.stringify(warnings)))
  },
} satisfies Service)
await other.listen(() => 0)
await Promise.allSettled([call(writer, { signal: stop.signal }).write(() => 0)])
