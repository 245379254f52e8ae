import { Context, Daemon } from '@czmq/remote'
import { Certificate } from 'czmq'

const [service, ada] = [Certificate.generate(), Certificate.generate()]
const open = await Daemon.start({ address: 'tcp://127.0.0.1:*' })
await call(open, new Context(), open.address, 'hello over TCP')
const options = { certificate: service, clients: [ada.toPublic()] }
const secured = await Daemon.start({ address: 'tcp://127.0.0.1:*', ...options })
const address = `${secured.address}#${service.publicKey}`
await call(secured, new Context({ certificate: ada }), address, 'hello with CURVE')

async function call(daemon, com, address, text) {
  daemon.provide('com.foo.echo', { echo: (value) => value })
  console.log(await com.connect(address, 'com.foo.echo').echo(text))
  await com.close()
  await daemon.close()
}
