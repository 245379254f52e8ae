import { batch, Context, call, Daemon } from '@czmq/remote'

const service = { price: (symbol: string) => symbol.length * 14 }
await using daemon = await Daemon.start({ address: 'tcp://127.0.0.1:*' })
daemon.provide('com.foo.stock', service)

await using com = new Context()
const stock = com.connect<typeof service>(daemon.address, 'com.foo.stock')
console.log(await stock.price('ZMQ')) // 42
console.log(await call(stock, { timeout: 60_000 }).price('CZMQ')) // 56
console.log(await batch(stock, (each) => [each.price('A'), each.price('AB')])) // [ 14, 28 ]
