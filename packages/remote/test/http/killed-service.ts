// A service for a test to kill.

import { Daemon } from '../../src/index.ts'

const [nameserver = '', service = ''] = process.argv.slice(2)
const daemon = await Daemon.start({ address: 'tcp://127.0.0.1:*', nameserver, service, metrics: true })
daemon.provide('com.foo.killed', { run: () => 1 })
await daemon.registered
console.log('ready')
