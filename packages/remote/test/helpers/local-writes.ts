// Sets properties of a proxy's members. Prints the warnings after correct uses, and again after changing a part
// of an attribute.
import { setImmediate } from 'node:timers/promises'
import { Context, Daemon, expose, type Remote } from '../../src/index.ts'
import { applyDefaultTransport } from './default-transport.ts'

applyDefaultTransport()

const warnings: string[] = []
process.removeAllListeners('warning').on('warning', (warning: Error & { code?: string }) => {
  warnings.push(`${warning.code}: ${warning.message}`)
})
const heartbeat = { timeout: 60_000 }
const service = expose({ settings: { limit: 90 }, total: () => 1 }, { settings: {} })
await using daemon = await Daemon.start({ address: 'tcp://127.0.0.1:*', heartbeat })
daemon.provide('com.foo.heater', service)

type Use = (heater: Remote<typeof service>) => unknown

/** Runs `use` with a proxy that has no connection yet. */
async function printWarnings(use: Use): Promise<void> {
  await using com = new Context({ timeout: 60_000, connectTimeout: 60_000, heartbeat })
  const heater = com.connect<typeof service>(daemon.address, 'com.foo.heater')
  await use(heater)
  await heater.total()
  await setImmediate()
  console.log(JSON.stringify(warnings))
}

await printWarnings(async ({ settings, total }) => {
  Object.assign(total, { label: 'before the first call' })
  await total()
  Object.assign(total, { label: 'afterwards' })
  // Libraries tag values, and tests install and remove mock functions
  Object.assign(settings, { __esModule: true, [Symbol('tag')]: 1, reset: () => undefined })
  Reflect.deleteProperty(settings, 'reset')
})
await printWarnings(({ settings }) => [40, 50].map((each) => Reflect.set(settings, 'limit', each)))
