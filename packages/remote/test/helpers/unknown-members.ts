// Uses proxies that have no connection yet. Prints the names of the warnings after correct uses, and again after
// reading the `name` and `length` of an attribute. The argument is the kind of daemon.
import { AsyncResource } from 'node:async_hooks'
import { setImmediate } from 'node:timers/promises'
import { promisify } from 'node:util'
import { from } from 'rxjs'
import { Context, Daemon, expose, introspect, type Remote } from '../../src/index.ts'
import { applyDefaultTransport } from './default-transport.ts'

applyDefaultTransport()

const warnings: string[] = []
process.removeAllListeners('warning').on('warning', ({ name }) => warnings.push(name))
const [kind, heartbeat] = [process.argv[2], { timeout: 60_000 }]
const options = { timeout: 60_000, connectTimeout: 60_000, heartbeat }
const service = expose(
  {
    me: { name: 'Ada' },
    total: () => 1,
    // A compiled module exports its functions like this
    get rate() {
      return () => 2
    },
  },
  { me: {}, rate: { idempotent: true } },
)
await using daemon = await Daemon.start({ address: 'tcp://127.0.0.1:*', heartbeat })
await using inner = new Context(options)
daemon.provide('com.foo.inner', service)
daemon.provide(
  'com.foo.bank',
  kind === 'forwarding' ? inner.connect(daemon.address, 'com.foo.inner') : service,
)
if (kind === 'guarded') daemon.use((_, next) => next())

async function printWarnings(use: (bank: Remote<typeof service>) => unknown): Promise<void> {
  await using com = new Context(options)
  const bank = com.connect<typeof service>(daemon.address, 'com.foo.bank')
  const rate = bank.rate.bind(null)
  use(bank)
  await setImmediate()
  await Promise.all([rate(), bank.total()])
  // Its reply follows the reply to the proxy's own request for a description
  await introspect(bank)
  await setImmediate()
  console.log(JSON.stringify(warnings))
}

await printWarnings(({ total, me }) => [
  total.name,
  total.bind(null),
  promisify(total as () => unknown),
  AsyncResource.bind(total),
  from(me),
])
await printWarnings(({ me }) => [Reflect.get(me, 'name'), Reflect.get(me, 'length')])
