// Uses and drops many Pyro proxies while it holds one. Usage: `dropped-pyro-proxies.ts URI`.
// Prints the number of calls in the held proxy's session.
import { PyroClient } from '../../src/pyro.ts'

const [, , uri = ''] = process.argv
await using pyro = new PyroClient({ timeout: 60_000, connectTimeout: 60_000 })
const open = () => pyro.proxy<{ count(): number }>(uri)
const held = open()
await held.count()
for (let round = 0; round < 200; round++) await open().count()
console.log(String(await held.count()))
