// The programs of the dashboard's benchmark: `services COUNT` or `gateway NAMESERVER`. Each prints its address, replies to
// each line of its input with its CPU time in milliseconds, and ends with its input.

import { createInterface } from 'node:readline'
import { Context, Daemon, Nameserver } from '@czmq/remote'
import { HttpGateway } from '@czmq/remote/http'

const METHODS = ['create', 'read', 'update', 'remove', 'list']

/** A nameserver, and daemons with a port each, whose methods have all been called. */
async function services(count: number): Promise<string> {
  const { address: nameserver } = await Nameserver.start({ address: 'tcp://127.0.0.1:*' })
  const object = Object.fromEntries(METHODS.map((each) => [each, () => each]))
  for (let index = 1; index <= count; index++) {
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

const [role, argument = ''] = process.argv.slice(2)
console.log(await (role === 'services' ? services(Number(argument)) : gateway(argument)))
for await (const _ of createInterface({ input: process.stdin })) {
  const { user, system } = process.cpuUsage()
  console.log((user + system) / 1000)
}
process.exit()
