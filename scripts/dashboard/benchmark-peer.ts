// The programs of the dashboard's benchmark: `nameserver`, `services NAMESERVER FIRST LAST` and `gateway NAMESERVER`.
// Each prints an address, replies to each line of its input with its CPU time in milliseconds, and ends with its input.

import { createInterface } from 'node:readline'
import { Context, Daemon, Nameserver } from '@czmq/remote'
import { HttpGateway } from '@czmq/remote/http'

const METHODS = ['create', 'read', 'update', 'remove', 'list']

/** Daemons with a port each, whose methods have all been called. */
async function services(nameserver: string, first: number, last: number): Promise<string> {
  const object = Object.fromEntries(METHODS.map((each) => [each, () => each]))
  for (let index = first; index <= last; index++) {
    const about = { service: `/worker/${index}`, metadata: [`rack-${index % 20}`], metrics: true }
    const daemon = await Daemon.start({ address: 'tcp://127.0.0.1:*', nameserver, ...about })
    daemon.provide('com.foo.worker', object)
    await using client = new Context({ timeout: 60_000, connectTimeout: 60_000 })
    const proxy = client.connect<typeof object>(daemon.address, 'com.foo.worker')
    await Promise.all([daemon.registered, ...METHODS.map(async (each) => proxy[each]?.())])
  }
  return nameserver
}

async function gateway(nameserver: string): Promise<string> {
  return (await HttpGateway.start({ context: new Context({ nameserver }) })).url
}

const [role, nameserver = '', first, last] = process.argv.slice(2)
if (role === 'nameserver') console.log((await Nameserver.start({ address: 'tcp://127.0.0.1:*' })).address)
else if (role === 'services') console.log(await services(nameserver, Number(first), Number(last)))
else console.log(await gateway(nameserver))
for await (const _ of createInterface({ input: process.stdin })) {
  const { user, system } = process.cpuUsage()
  console.log((user + system) / 1000)
}
process.exit()
