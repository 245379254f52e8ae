import { Daemon, Nameserver, TABLES, type Table } from '@czmq/remote'

const address = 'tcp://127.0.0.1:*'
await using names = await Nameserver.start({ address })
const data = { [TABLES]: 'com.foo.queues' }
await using daemon = await Daemon.start({ address, nameserver: names.address, data })
const rows = [
  { name: 'mail', waiting: 3, oldest: 0.4 },
  { name: 'print', waiting: 120, oldest: 900, problem: 'No printer is online' },
]
daemon.provide('com.foo.queues', {
  tables: (): Table[] => [{ title: 'Queues', rows, units: { oldest: 'seconds' } }],
})
await daemon.registered
console.log('the table is offered')
