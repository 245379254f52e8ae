import { Context, Daemon, Nameserver } from '@czmq/remote'
import { HttpGateway } from '@czmq/remote/http'

const address = 'tcp://127.0.0.1:*'
await using names = await Nameserver.start({ address })
await using daemon = await Daemon.start({ address, nameserver: names.address })
daemon.provide('com.foo.adder', { add: (a: number, b: number) => a + b })
await daemon.registered

await using context = new Context({ nameserver: names.address })
await using gateway = await HttpGateway.start({ context })
const response = await fetch(`${gateway.url}call/com.foo.adder/add?a=1&b=2`, { method: 'POST' })
console.log(await response.json())
