// `install` runs `setup` again if it replaces code that `setup` has imported.

import { deepEqual, equal, rejects } from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { freshFolder } from '../../../../test/helpers/folder.ts'
import { type Engine, Engines, module, python, type StartOptions } from '../../src/index.ts'
import { describeBoth } from '../failures/tasks.ts'

interface Invoice {
  load(price: number): Promise<void>
  total(item?: number): number
}

const SNIPPETS = {
  node: {
    extension: 'mjs',
    specifier: './invoice.mjs',
    formatTax: (rate: number) => `export const RATE = ${rate}\nexport class Table { rate = ${rate} }`,
    invoice: `import { RATE } from './tax.mjs'
      let price = 0
      export async function load(value) {
        await new Promise((resolve) => setTimeout(resolve, 20))
        price = value
      }
      export const total = () => price + RATE`,
    setup: async () => {
      const specifier = './tax.mjs'
      const { RATE, Table } = await import(specifier)
      Object.assign(globalThis, { rate: RATE, table: new Table(), mode: 'test', sum: 0, list: [] })
    },
  },
  python: {
    extension: 'py',
    specifier: 'invoice',
    formatTax: (rate: number) => `RATE = ${rate}\nclass Table:\n  rate = ${rate}`,
    invoice: [
      'import asyncio\nfrom tax import RATE\nprice = 0',
      'async def load(value):\n  global price\n  await asyncio.sleep(0.02)\n  price = value',
      'def total(item=None): return price + RATE',
    ].join('\n'),
    setup: python(`
def setup():
    global rate, table, mode, sum, list
    import tax
    rate, table, mode, sum, list = tax.RATE, tax.Table(), 'test', 0, []`),
  },
}

describeBoth('install, with setup', (language) => {
  const { extension, specifier, formatTax, invoice, setup } = SNIPPETS[language]
  const { load, total } = module<Invoice>(specifier)
  const cwd = freshFolder()
  const elsewhere = freshFolder()
  let engines: Engines
  let engine: Engine
  afterEach(() => engines?.close())

  function write(folder: string, name: string, text: string): string {
    const path = join(folder, `${name}.${extension}`)
    writeFileSync(path, text)
    return path
  }
  async function start(options: StartOptions): Promise<void> {
    write(cwd(), 'tax', formatTax(19))
    write(cwd(), 'invoice', invoice)
    engines = await Engines.start({ language, count: 1, cwd: cwd(), ...options })
    engine = engines.at(0) as Engine
  }
  const install = (name: string, text: string) => engine.install(write(elsewhere(), name, text))

  it('prepares the module of setup again, so that a map has the same results before and after a replacement', async () => {
    await start({ setup: [load, 100], maxTasks: 3 })
    for (const rate of [21, 23]) {
      await install('tax', formatTax(rate))
      deepEqual(await engines.map(total, [1, 2, 3, 4]).toArray(), Array(4).fill(100 + rate))
    }
  })

  it('renews the variables of setup, except those that have been assigned since', async () => {
    await start({ setup })
    await engine.set({ mode: 'live', other: 1 })
    await engine.execute('sum += 5')
    await engine.volatile('rate = 0', [])
    for (const rate of [21, 23]) {
      await install('tax', formatTax(rate))
      deepEqual(await engine.evaluate('[rate, table.rate, mode, sum, other]'), [rate, rate, 'live', 5, 1])
    }
  })

  it('does not run setup for an unchanged file, or for one that only a task has imported', async () => {
    await start({ setup })
    await engine.ns.list[language === 'node' ? 'push' : 'append'](1)
    await engine.run(total)
    await install('tax', formatTax(19))
    await install('invoice', `${invoice}\n`)
    deepEqual(await engine.get('list'), [1])
  })

  it('rejects while setup fails with the new code, also for the same file, and recovers', async () => {
    await start({ setup })
    for (let attempt = 0; attempt < 2; attempt++)
      await rejects(install('tax', 'not valid ('), /setup has imported code .* ran again: SyntaxError/)
    await install('tax', formatTax(21))
    deepEqual(await engine.evaluate('[rate, table.rate]'), [21, 21])
  })

  it('starts no task before setup has finished, with concurrency', async () => {
    await start({ setup: [load, 100], concurrency: 2 })
    const installation = install('tax', formatTax(21))
    let result = 119
    while (result === 119) result = await engine.run(total)
    await installation
    equal(result, 121)
  })
})
