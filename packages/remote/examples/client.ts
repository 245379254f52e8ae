import { batch, Context, call } from '@czmq/remote'
import type { Stock } from './service.ts'

const [, , nameserver = 'tcp://127.0.0.1:2012', certificate] = process.argv
await using com = new Context({ nameserver, certificate })
const stock = await com.locate<Stock>('com.foo.stock')

console.log('price', await stock.price('ZMQ'))
for await (const quote of stock.quotes('ZMQ')) {
  console.log('quote', quote)
  if (quote > 43) break
}
await stock.watch(100, (quote) => console.log('notified', quote))
console.log('watched', await stock.watched)
console.log('order', await stock.order('ZMQ').total())
console.log('batch', await batch(stock, (each) => [each.price('A'), each.price('AB')]))
console.log('in time', await call(stock, { timeout: 10_000, retries: 1 }).price('Z'))
await stock.log('goodbye')
