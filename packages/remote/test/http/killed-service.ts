// A service for a test to kill.

import { Daemon } from '../../src/index.ts'

const [address = '', nameserver = '', service = ''] = process.argv.slice(2)
const daemon = await Daemon.start({ address, nameserver, service, metrics: true })
daemon.provide('com.foo.killed', { run: () => 1 })
await daemon.registered
console.log('ready')
