import { Inventory, secret } from '@czmq/device'

const defaults = { username: 'ada', password: secret.env('HOST_PASSWORD') }
const hosts = (await Inventory.read('hosts.csv', { defaults })).filter({ site: 'rome' })
const outcomes = hosts.run((host, _entry, signal) => host.exec('uname', { signal }))
for await (const { device, value, error } of outcomes) console.log(device, error?.message ?? value?.text)
