// A service that is killed by its first call.

import { Daemon } from '../../src/index.ts'
import { applyDefaultTransport } from '../helpers/default-transport.ts'

applyDefaultTransport()

const [nameserver = ''] = process.argv.slice(2)
const daemon = await Daemon.start({ address: 'tcp://127.0.0.1:*', nameserver })
daemon.provide('com.foo.crashing', { run: (code: string) => code && process.kill(process.pid, 'SIGKILL') })
await daemon.registered
console.log('ready')
