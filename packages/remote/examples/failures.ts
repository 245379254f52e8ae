import { once } from 'node:events'
import { Context, call, current, Daemon } from '@czmq/remote'

// This method returns only when its caller gives up
const service = { report: async () => void (await once(current().signal, 'abort')) }
const daemon = await Daemon.start({ address: 'tcp://127.0.0.1:*' })
daemon.provide('com.foo.reports', service)

await using com = new Context()
const reports = com.connect<typeof service>(daemon.address, 'com.foo.reports')
await call(reports, { timeout: 500 })
  .report()
  .catch((error) => console.log(error.name))

// No daemon listens at this path
const missing = com.connect<typeof service>('ipc:///nowhere/reports', 'com.foo.reports')
await missing.report().catch((error) => console.log(error.name, error.delivered))
await daemon.close()
