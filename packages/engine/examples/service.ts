import { Engines } from '@czmq/engine'
import { Context, call, current, Daemon } from '@czmq/remote'

function fibonacci(n: number): number {
  return n < 2 ? n : fibonacci(n - 1) + fibonacci(n - 2)
}

await using engines = await Engines.start({ count: 1 })
const maths = {
  fibonacci: (n: number) => engines.with({ signal: current().signal }).run(fibonacci, n),
}
await using daemon = await Daemon.start({ address: 'tcp://127.0.0.1:*' })
daemon.provide('com.foo.maths', maths)

await using com = new Context()
const proxy = com.connect<typeof maths>(daemon.address, 'com.foo.maths')
await call(proxy, { timeout: 500 })
  .fibonacci(100)
  .catch((error) => console.log(error.name))
console.log(await proxy.fibonacci(10))
