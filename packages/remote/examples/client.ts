import { Context } from '@czmq/remote'
import type { Stock } from './service.ts'

const [, , nameserver = 'tcp://127.0.0.1:2012', certificate] = process.argv
await using com = new Context({ nameserver, certificate })
const stock = await com.locate<Stock>('com.foo.stock')

console.log('price', await stock.price('ZMQ'))
for await (const quote of stock.quotes('ZMQ')) {
  console.log('quote', quote)
  if (quote > 43) break
}
