// A client in a child process that uses up its file descriptors. Usage: `few-files.ts NAMESERVER`.
import { closeSync, openSync } from 'node:fs'
import { Context } from '../../src/index.ts'
import { applyDefaultTransport } from './default-transport.ts'

applyDefaultTransport()

const [, , nameserver = ''] = process.argv
const com = new Context({
  nameserver,
  timeout: 60_000,
  connectTimeout: 60_000,
  heartbeat: { timeout: 60_000 },
})
const who = await com.locate<{ who(): number }>('com.foo.who', { balance: 'roundRobin' })
const calledServices = new Set([await who.who(), await who.who(), await who.who()])
const files: number[] = []
try {
  for (;;) files.push(openSync('/dev/null', 'r'))
} catch {
  // The descriptor limit has been reached
}
let answered = 0
for (; answered < 200; answered++) calledServices.add(await who.who())
for (const each of files) closeSync(each)
console.log(`answered ${answered} by ${calledServices.size}`)
await com.close()
