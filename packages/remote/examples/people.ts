import { Context, current, Daemon, TokenAuthenticator } from '@czmq/remote'

const people = new TokenAuthenticator({
  // With real passwords, compare digests in constant time
  verify: (name, password) => (password === 'enchantress' ? { name, roles: ['trader'] } : null),
})
await using daemon = await Daemon.start({
  address: 'tcp://127.0.0.1:*',
  authentication: { validate: (token) => people.validate(token) },
})
daemon.provide(people)
daemon.provide('com.foo.desk', { who: () => `${current().user?.name}, ${current().user?.roles}` })

await using com = new Context()
const desk = com.connect<{ who(): string }>(daemon.address, 'com.foo.desk')
await desk.who().catch((error: Error) => console.log(error.message))
await com.authenticate('ada', 'enchantress', daemon.address)
console.log(await desk.who())
