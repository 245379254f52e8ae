import { Context, Daemon, method, provides, type Schema } from '@czmq/remote'

// Usually a Standard Schema library creates this object: zod, valibot or arktype
const positive: Schema<number> = {
  '~standard': {
    version: 1,
    vendor: 'by hand',
    validate: (value) =>
      typeof value === 'number' && value > 0 ? { value } : { issues: [{ message: 'must be positive' }] },
  },
}

@provides('com.foo.till', { version: '1.4' })
class Till {
  @method({ schema: { args: [positive] } }) pay(price: number): string {
    return `paid ${price}`
  }
}

await using daemon = await Daemon.start({ address: 'tcp://127.0.0.1:*' })
daemon.provide(Till)
await using com = new Context()
const till = com.connect<Till>(daemon.address, 'com.foo.till', { wants: '1.2' })
console.log(await till.pay(3))
await till.pay(-3).catch((error: Error) => console.log(error.message))
const newer = com.connect<Till>(daemon.address, 'com.foo.till', { wants: '2' })
await newer.pay(3).catch((error: Error) => console.log(error.message))
