// Uses a proxy that has no connection. Prints the names of the warnings after wrapping a method, and again
// after reading the `name` and `length` of an attribute.
import { AsyncResource } from 'node:async_hooks'
import { setImmediate } from 'node:timers/promises'
import { promisify } from 'node:util'
import { Context } from '../../src/index.ts'

const warnings: string[] = []
process.removeAllListeners('warning').on('warning', ({ name }) => warnings.push(name))
await using com = new Context()
const bank = com.connect<{ me: object; total: () => number }>('inproc://absent', 'com.foo.bank')

bank.total.bind(null)
promisify(bank.total as () => unknown)
AsyncResource.bind(bank.total)
await setImmediate()
console.log(JSON.stringify(warnings))

for (const name of ['name', 'length']) await Reflect.get(bank.me, name)
await setImmediate()
console.log(JSON.stringify(warnings))
