import { Context, Daemon, RemoteError } from '@czmq/remote'

const service = {
  price(symbol: string): number {
    throw Object.assign(new RangeError(`${symbol} is not listed`), { status: 404 })
  },
}
await using daemon = await Daemon.start({ address: 'tcp://127.0.0.1:*' })
daemon.provide('com.foo.stock', service)

await using com = new Context()
const stock = com.connect<typeof service>(daemon.address, 'com.foo.stock')
try {
  await stock.price('XYZ')
} catch (error) {
  if (!(error instanceof RemoteError)) throw error
  console.log(error.type, error.message, error.fields.status)
}
