import { device, secret } from '@czmq/device'

const host = device({ url: 'ssh://ada@host.example.org', password: secret.env('HOST_PASSWORD') })
await host('cd /etc')
console.log(await host('pwd', { timeout: 60_000 })) // /etc
const { ok, status } = await host.run('test -f missing')
console.log(ok, status) // false 1
await host.close()
