import { Inventory, secret } from '@czmq/device'

const defaults = { username: 'ada', password: secret.env('HOST_PASSWORD') }
const hosts = (await Inventory.read('hosts.csv', { defaults })).filter({ site: 'rome' })
for await (const { device, error } of hosts.run('test -f /missing')) {
  if (error) console.log(`${device}: ${error.message}`)
}
