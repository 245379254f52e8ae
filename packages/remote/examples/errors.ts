import { Context, callLog, Daemon, RemoteError } from '@czmq/remote'

await using daemon = await Daemon.start({ address: 'tcp://127.0.0.1:*' })
// Log the stack of each failure in the service itself
daemon.use(callLog(({ method, stack }) => stack && console.error(method, stack)))
daemon.provide('com.foo.orders', {
  find: (id: number) => {
    throw Object.assign(new Error(`no order ${id}`), { status: 404 })
  },
})

await using com = new Context()
const orders = com.connect<{ find(id: number): string }>(daemon.address, 'com.foo.orders')
try {
  await orders.find(7)
} catch (error) {
  if (error instanceof RemoteError) console.log(error.message, error.fields.status)
}
