import { current, Daemon, expose } from '@czmq/remote'

export class Stock {
  #watched = 0

  price(symbol: string): number {
    return symbol.length * 14
  }

  async *quotes(symbol: string): AsyncGenerator<number> {
    for (let quote = this.price(symbol); !current().ending.aborted; quote++) yield quote
  }

  async watch(limit: number, notify: (quote: number) => unknown): Promise<void> {
    this.#watched++
    await notify(limit)
  }

  // An exposed object stays here, and the caller gets a proxy
  order(symbol: string): { total(): string } {
    return expose({ total: () => `a ${symbol} is 42` })
  }

  get watched(): number {
    return this.#watched
  }

  log(line: string): void {
    console.log(`a client says: ${line}`)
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
  methods: {
    price: { idempotent: true },
    quotes: {},
    watch: {},
    order: {},
    watched: {},
    log: { oneway: true },
  },
})
daemon.provide('com.foo.adder', { add: (a: number, b: number) => a + b })
await daemon.registered
process.once('SIGTERM', () => void daemon.close())
console.log('the service is ready')
