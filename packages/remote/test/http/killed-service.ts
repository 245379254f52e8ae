// A service for a test to kill.

import { Daemon, TABLES } from '../../src/index.ts'
import { applyDefaultTransport } from '../helpers/default-transport.ts'

applyDefaultTransport()

const [address = '', nameserver = '', service = '', lease = 60_000] = process.argv.slice(2)
const data = { [TABLES]: 'com.foo.killed' }
const daemon = await Daemon.start({ address, nameserver, service, metrics: true, lease: Number(lease), data })
daemon.provide('com.foo.killed', {
  run: () => 1,
  tables: () => [{ title: 'Engines', rows: [{ state: 'busy' }] }],
})
await daemon.registered
console.log('ready')
