import { mkdtempDisposable, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Engines, module } from '@czmq/engine'

await using folder = await mkdtempDisposable(join(tmpdir(), 'tax-'))
const file = join(folder.path, 'tax.mjs')
const tax = module<{ gross(net: number): number }>('./tax.mjs')
await using engines = await Engines.start({ count: 2 })

await writeFile(file, 'export const gross = (net) => net + 19')
await engines.each.install(file)
console.log(await engines.run(tax.gross, 100))

// Edit the file. An engine has loaded the old version, so a plain install is refused
await writeFile(file, 'export const gross = (net) => net + 21')
await engines.each.install(file).catch((error) => console.log(error.errors[0].code))
console.log(await engines.run(tax.gross, 100))

await engines.each.install(file, { restart: true })
console.log(await engines.run(tax.gross, 100))
