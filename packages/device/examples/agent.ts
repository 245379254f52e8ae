import { Inventory, secret } from '@czmq/device'
import { Agent, devices } from '@czmq/device/agent'
import { Context, Nameserver } from '@czmq/remote'

// In production, these are separate programs: one nameserver, agents on several machines, and any number of
// clients
await using names = await Nameserver.start({ address: 'ipc://names' })
const nameserver = names.address

const defaults = { username: 'ada', password: secret.env('HOST_PASSWORD') }
await using agent = await Agent.start({
  nameserver,
  address: 'ipc://agent',
  devices: await Inventory.read('hosts.csv', { defaults }),
})
console.log(agent.service.startsWith('/agent/'))

await using com = new Context({ nameserver })
const web1 = devices(com).get('web1')
console.log(await web1('uname'))
