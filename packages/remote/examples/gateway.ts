import { Context, Daemon, Nameserver, prometheusText } from '@czmq/remote'
import { HttpGateway } from '@czmq/remote/http'

await using names = await Nameserver.start({ address: 'tcp://127.0.0.1:*' })
await using daemon = await Daemon.start({
  address: 'tcp://127.0.0.1:*',
  nameserver: names.address,
  service: '/com/foo/1',
  metrics: true,
})
const adder = {
  add: (a: number, b: number) => a + b,
  count: async function* (to: number) {
    for (let each = 1; each <= to; each++) yield each
  },
}
// GET is only for idempotent methods; use POST for all others
const methods = { add: { idempotent: true }, count: { idempotent: true } }
daemon.provide('com.foo.adder', adder, { methods })
await daemon.registered

await using com = new Context({ nameserver: names.address })
await using gateway = await HttpGateway.start({ context: com })
const ask = async (path: string): Promise<string> => (await fetch(`${gateway.url}${path}`)).text()
console.log(await ask('call/com.foo.adder/add?a=1&b=2'))
console.log((await ask('call/com.foo.adder/count?to=3')).trim().split('\n').join(' '))
console.log(await ask('call/com.foo.adder/ad'))
console.log((await ask('metrics')).includes('czmq_remote_calls_total{service="/com/foo/1"'))
console.log(prometheusText([{ service: 'here', methods: daemon.metrics() }]).includes('method="add"} 1'))
