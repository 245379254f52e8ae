import { current, Daemon } from '@czmq/remote'

export class Stock {
  price(symbol: string): number {
    return symbol.length * 14
  }

  async *quotes(symbol: string): AsyncGenerator<number> {
    for (let quote = this.price(symbol); !current().ending.aborted; quote++) yield quote
  }
}

const [, , nameserver = 'tcp://127.0.0.1:2012', certificate] = process.argv
const daemon = await Daemon.start({
  service: '/com/foo/stock/1',
  address: 'tcp://127.0.0.1:*',
  nameserver,
  certificate,
})
daemon.provide('com.foo.stock', Stock, {
  // Clients can use only the members that are named here
  methods: { price: { idempotent: true }, quotes: {} },
})
await daemon.registered
process.once('SIGTERM', () => void daemon.close())
console.log('the service is ready')
