import { Context, current, Daemon } from '@czmq/remote'

const service = {
  login: (name: string) => void current().session.set('name', name),
  greet: () => `hello ${current().session.get('name')}`,
}
await using daemon = await Daemon.start({ address: 'tcp://127.0.0.1:*' })
daemon.provide('com.foo.shop', service, { sessions: true })

await using com = new Context()
const shop = com.connect<typeof service>(daemon.address, 'com.foo.shop')
await shop.login('Ada')
console.log(await shop.greet()) // hello Ada
