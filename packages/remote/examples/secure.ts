import { Context, current, Daemon, Nameserver } from '@czmq/remote'
import { Certificate } from 'czmq'

// In production, each part runs on its own machine. Hand out only the nameserver's public key.
const [root, service] = [Certificate.generate(), Certificate.generate()]
const ada = Certificate.generate({ metadata: { name: 'Ada', roles: 'trader, guest' } })

await using names = await Nameserver.start({
  address: 'tcp://0.0.0.0:*',
  certificate: root,
  clients: [service, ada],
})
const nameserver = `${names.address.replace('0.0.0.0', '127.0.0.1')}#${root.publicKey}`

await using daemon = await Daemon.start({
  address: 'tcp://0.0.0.0:*',
  advertise: 'tcp://127.0.0.1:*',
  certificate: service,
  // Or a directory of such certificates
  clients: [ada.toPublic()],
  rules: [{ allow: 'call', roles: ['trader'], names: ['com.foo.greeter.*'] }],
  nameserver,
})
daemon.provide('com.foo.greeter', { greet: () => `hello ${current().user?.name}` })
await daemon.registered

await using com = new Context({ nameserver, certificate: ada })
const greeter = await com.locate<{ greet(): string }>('com.foo.greeter')
console.log(await greeter.greet())
