// What `install` loads again, apart from the import graphs of install-generated.long.test.ts.

import { deepEqual, equal, match, rejects } from 'node:assert/strict'
import { mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { freshFolder } from '../../../../test/helpers/folder.ts'
import { type Engine, EngineDied, Engines, module, python, type StartOptions } from '../../src/index.ts'
import { describeBoth, describeWithPython } from '../failures/tasks.ts'

const SNIPPETS = {
  node: {
    file: 'tax.mjs',
    specifier: './tax.mjs',
    format: (rate: number) => `let extra = 0
      export const prepare = () => void (extra = 100)
      export const rate = () => ${rate} + extra
      export class Table { rate() { return ${rate} } }`,
    hold: 'rate = tax.rate; table = new tax.Table(); data = [1]',
    crash: 'process.exit(1)',
  },
  python: {
    file: 'tax.py',
    specifier: 'tax',
    format: (rate: number) =>
      `extra = 0\ndef prepare():\n  global extra\n  extra = 100\nrate = lambda: ${rate} + extra\nclass Table:\n  def rate(self): return ${rate}`,
    hold: 'rate = tax.rate; table = tax.Table(); data = [1]',
    crash: '__import__("os")._exit(1)',
  },
}

describe('install', () => {
  const cwd = freshFolder()
  const elsewhere = freshFolder()
  let engines: Engines
  let engine: Engine
  afterEach(() => engines?.close())

  async function start(options: StartOptions = {}): Promise<void> {
    engines = await Engines.start({ count: 1, cwd: cwd(), ...options })
    engine = engines.at(0) as Engine
  }
  function write(name: string, text: string, folder = cwd()): string {
    mkdirSync(dirname(join(folder, name)), { recursive: true })
    writeFileSync(join(folder, name), text)
    return join(folder, name)
  }
  const install = (name: string, text: string) => engine.install(write(name, text, elsewhere()))
  const call = (specifier: string) => engine.run(module<{ rate(): unknown }>(specifier).rate)

  describeBoth('in both languages', (language) => {
    const { file, specifier, format, hold, crash } = SNIPPETS[language]
    async function holdCode(): Promise<void> {
      await start({ language })
      await install(file, format(19))
      await engine.import(specifier)
      await engine.execute(hold)
    }

    it('updates the variables that hold a module or function, and disables an instance until it is assigned', async () => {
      await holdCode()
      await install(file, format(19))
      equal(await engine.evaluate('table.rate()'), 19)
      await install(file, format(21))
      deepEqual(await engine.evaluate('[tax.rate(), rate(), data]'), [21, 21, [1]])
      await rejects(
        engine.evaluate('table.rate()'),
        /variable table was made by the code of tax.* Create it again/,
      )
      await rejects(engine.get('table'), /table was made by/)
      await engine.execute(hold)
      equal(await engine.evaluate('table.rate()'), 21)
    })

    it('disables a variable whose module is broken, until a later installation fixes it', async () => {
      await holdCode()
      await install(file, 'not valid (')
      await rejects(engine.evaluate('rate()'), /variable rate could not be loaded from tax.*SyntaxError/)
      await install(file, format(7))
      deepEqual(await engine.evaluate('[tax.rate(), rate()]'), [7, 7])
    })

    it('precedes setup in a replacement, so that setup prepares the installed module', async () => {
      write(file, format(19))
      await start({ language, setup: module<{ prepare(): void }>(specifier).prepare })
      await install(file, format(21))
      await rejects(engine.execute(crash), EngineDied)
      equal(await call(specifier), 121)
    })

    it('leaves an equal module of the working directory beside its data files, and ignores its later edits', async () => {
      const read = {
        node: "import fs from 'node:fs'\nexport const rate = () => fs.existsSync(import.meta.dirname + '/data')",
        python: "import os\nrate = lambda: os.path.exists(os.path.dirname(__file__) + '/data')",
      }[language]
      write('data', '')
      await start({ language })
      await engine.install(write(file, read))
      equal(await call(specifier), true)
      write(file, format(21))
      await rejects(engine.execute(crash), EngineDied)
      equal(await call(specifier), false)
    })

    it('finds the data files of a module that was edited in the working directory', async () => {
      const read = (rate: number) =>
        ({
          node: `import fs from 'node:fs'\nexport const rate = () => fs.existsSync(import.meta.dirname + '/data') && ${rate}`,
          python: `import os\nrate = lambda: os.path.exists(os.path.dirname(__file__) + '/data') and ${rate}`,
        })[language]
      write('data', '')
      await start({ language })
      for (const rate of [19, 21, 23]) {
        await engine.install(write(file, read(rate)))
        equal(await call(specifier), rate)
      }
    })

    it('replaces a module of the working directory that is named by its path', async () => {
      const path = write(file, format(19))
      await start({ language })
      equal(await call(path), 19)
      await install(file, format(21))
      equal(await call(path), 21)
    })
  })

  describe('in Node.js', () => {
    it('loads an importer again that has failed for lack of the file', async () => {
      write('lib/invoice.mjs', "export { rate } from '../tax.mjs'")
      await start()
      await rejects(call('./lib/invoice.mjs'), { code: 'ERR_MODULE_NOT_FOUND' })
      await install('tax.mjs', 'export const rate = () => 19')
      equal(await call('./lib/invoice.mjs'), 19)
    })

    it('lets installed files and those of the working directory require each other', async () => {
      write('base.js', 'module.exports = 10')
      write('invoice.js', "exports.rate = () => require('./tax')")
      await start()
      await install('first.js', 'export const rate = () => 1')
      equal(await call('./first.js'), 1)
      for (const rate of [19, 21]) {
        await install('tax.js', `module.exports = require('./base') + ${rate}`)
        equal(await call('./invoice.js'), 10 + rate)
      }
    })

    it('loads an ES module that the working directory would take for CommonJS', async () => {
      write('package.json', '{ "type": "commonjs" }')
      await start()
      await engine.install(write('tax.js', 'export const rate = () => 19'))
      equal(await call('./tax.js'), 19)
    })

    it('keeps installed files beside each other, also for TypeScript', async () => {
      await start()
      await install('rate.txt', '19')
      const read = "fs.readFileSync(new URL('./rate.txt', import.meta.url), 'utf8')"
      await install('tax.ts', `import fs from 'node:fs'\nexport const rate = (): string => ${read}`)
      equal(await call('./tax.ts'), '19')
      await install('rate.txt', '21')
      equal(await call('./tax.ts'), '21')
    })

    it('refuses to require an outdated ES module that is not installed, and imports it', async () => {
      write('invoice.mjs', "export { rate } from './tax.mjs'")
      const code = "require('./invoice.mjs').rate()"
      await start()
      await install('tax.mjs', 'export const rate = () => 19')
      equal(await engine.evaluate(code), 19)
      await install('tax.mjs', 'export const rate = () => 21')
      await rejects(engine.evaluate(code), /require\(\) cannot load an ES module again/)
      equal(await call('./invoice.mjs'), 21)
    })

    it('does not run a file that was only resolved', async () => {
      await start()
      await engine.set({ runs: [] })
      await install('worker.mjs', 'runs.push(1)')
      await install('pool.mjs', "export const rate = () => import.meta.resolve('./worker.mjs')")
      await call('./pool.mjs')
      await install('worker.mjs', 'runs.push(2)')
      deepEqual(await engine.get('runs'), [])
    })

    it('writes only the files that have changed', async () => {
      await start()
      await install(
        'tax.mjs',
        "import fs from 'node:fs'\nexport const rate = () => fs.statSync(import.meta.filename).mtimeMs",
      )
      const written = await call('./tax.mjs')
      for (const text of ['1', '2']) await install('other.mjs', text)
      equal(await call('./tax.mjs'), written)
    })
  })

  describeWithPython('in Python', () => {
    beforeEach(() => start({ language: 'python' }))

    it('runs the sources again that have imported the file, and no others', async () => {
      await engine.set({ factor: 1 })
      const counter = python<() => number>('calls = []\ndef count():\n  calls.append(1)\n  return len(calls)')
      const importers = [
        'from tax import RATE\ndef get(): return RATE',
        'from tax import *\ndef get(): return RATE * factor',
        '__import__("tax").rate',
        'tax.rate',
        '(tax.rate)',
      ].map((source) => python<() => number>(source))
      for (const rate of [1, 2]) {
        await install('tax.py', `RATE = ${rate}\ndef rate(): return RATE`)
        if (rate === 1) await engine.import('tax')
        for (const each of [counter, ...importers]) equal(await engine.run(each), rate)
      }
    })

    it('disables a closure of such a source', async () => {
      await install('tax.py', 'RATE = 19')
      await engine.run(python('import tax\ndef load():\n  global model\n  model = lambda: tax.RATE'))
      await install('tax.py', 'RATE = 21')
      await rejects(engine.evaluate('model()'), /model was made by the code of a python\(\) source/)
    })

    it('follows imports through a package, and those that have failed', async () => {
      write('shop/__init__.py', '')
      write('shop/prices.py', 'try:\n  from tax import RATE\nexcept ImportError:\n  RATE = 0')
      write('shop/invoice.py', 'from . import prices\ndef rate(): return prices.RATE')
      equal(await call('shop.invoice'), 0)
      for (const rate of [19, 21]) {
        await install('tax.py', `RATE = ${rate}`)
        equal(await call('shop.invoice'), rate)
      }
    })

    it('tells apart the sources that repeat an import with the same globals', async () => {
      await install('tax.py', 'RATE = 19')
      await engine.set({ factor: 1 })
      const readers = ['a', 'b'].map((name) =>
        python<(item: number) => number>(
          `seen = []\ndef ${name}(item):\n  import tax\n  seen.append(tax.RATE * factor)\n  return seen[0]`,
        ),
      )
      for (const rate of [19, 21, 23]) {
        await install('tax.py', `RATE = ${rate}`)
        for (const each of readers) deepEqual(await engines.map(each, [1, 2]).toArray(), [rate, rate])
      }
    })

    it('takes precedence over a folder that a task has added to sys.path', async () => {
      write('src/tax.py', 'rate = lambda: 19')
      await install('tax.py', 'rate = lambda: 21')
      await engine.execute('import sys; sys.path.insert(0, "src")')
      equal(await call('tax'), 21)
    })

    it('keeps a library that has imported the file', async () => {
      await install('tax.py', 'RATE = 19')
      await engine.execute('import pydoc; pydoc.mark = 1; pydoc.locate("tax")')
      await install('tax.py', 'RATE = 21')
      equal(await engine.evaluate('__import__("pydoc").mark'), 1)
    })

    it('leaves warnings pointing at the importer', async () => {
      write('old.py', 'import warnings\nwarnings.warn("old", stacklevel=2)')
      write('user.py', 'import warnings\nwith warnings.catch_warnings(record=True) as seen:\n  import old')
      match(await engine.evaluate('__import__("user").seen[0].filename'), /user\.py$/)
    })
  })
})
