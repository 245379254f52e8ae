import { AccessDenied, Context, Daemon } from '@czmq/remote'

const files = { read: () => 'text', remove: () => 'removed' }
await using daemon = await Daemon.start({ address: 'tcp://127.0.0.1:*' })
daemon.provide('com.foo.files', files)
daemon.use((call, next) => {
  if (call.method === 'remove') throw new AccessDenied('The files are read-only')
  return next()
})

await using com = new Context()
com.use((call, next) => {
  console.log('calling', call.method)
  return next()
})
const proxy = com.connect<typeof files>(daemon.address, 'com.foo.files')
console.log(await proxy.read())
await proxy.remove().catch((error: Error) => console.log(error.name))
