import { Context, Daemon } from '@czmq/remote'

const adder = { add: (a: number, b: number) => a + b }
await using daemon = await Daemon.start({ address: 'tcp://127.0.0.1:*' })
daemon.provide('com.foo.adder', adder)

await using com = new Context()
const proxy = com.connect<typeof adder>(daemon.address, 'com.foo.adder')
console.log(await proxy.add(1, 2))
