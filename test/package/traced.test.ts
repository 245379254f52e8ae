import assert from 'node:assert/strict'
import { cpSync, mkdirSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { dirname, join, relative } from 'node:path'
import { nodeFileTrace } from '@vercel/nft'
import { freshFolder } from '../helpers/folder.ts'
import { copyPackages, hasLocalAddon, runInstalled } from './installed-copy.ts'

/** Uses each file that czmq and engines find only at run time. */
const PROGRAM = `
  const { zsock } = czmq
  async function main() {
    const [certificate, server, client] = [czmq.Certificate.generate(), new czmq.Pull(), new czmq.Push()]
    czmq.curveServer(server, { certificate, allow: '*' })
    czmq.curveClient(client, { serverKey: certificate.publicKey })
    client.connect(await server.bind('tcp://127.0.0.1:*'))
    await client.send('hello')
    console.log(String(await server.receive()), czmq.library.origin)
    new czmq.Gossip().close()
    czmq.zactor.destroy(czmq.zactor.new((pipe) => zsock.signal(pipe, 0)))
    const engines = await engine.Engines.start({ count: 1 })
    for await (const square of engines.map((value) => value ** 2, [7])) console.log(square)
    await engines.close()
    console.log(czmq.library.addon !== null)
  }
  main()`
const IMPORTS = {
  'main.mjs': `import * as czmq from 'czmq'; import * as engine from '@czmq/engine'`,
  'main.cjs': `const czmq = require('czmq'), engine = require('@czmq/engine')`,
}

describe('a deployment of the files that @vercel/nft traces', () => {
  const folder = freshFolder()

  /** Installs the packages in `store`, and links the direct dependencies if that is another folder, as pnpm does. */
  function install(project: string, store: string): void {
    copyPackages(join(project, store))
    if (store === 'node_modules') return
    for (const name of ['czmq', '@czmq/engine']) {
      const link = join(project, 'node_modules', name)
      mkdirSync(dirname(link), { recursive: true })
      symlinkSync(relative(dirname(link), join(project, store, name)), link)
    }
  }

  for (const [name, store] of [
    ['main.mjs', 'node_modules'],
    ['main.cjs', 'node_modules/.pnpm/all/node_modules'],
  ] as const)
    it(`runs CURVE, gossip, actors and engines: ${name}, with the packages in ${store}`, async () => {
      const [project, output] = [join(realpathSync(folder()), 'project'), join(folder(), 'output')]
      install(project, store)
      writeFileSync(join(project, name), IMPORTS[name] + PROGRAM)
      const { fileList } = await nodeFileTrace([join(project, name)], { base: project })
      for (const file of fileList)
        cpSync(join(project, file), join(output, file), { recursive: true, verbatimSymlinks: true })
      rmSync(project, { recursive: true })

      const { status, stdout, stderr } = runInstalled(join(output, name))
      assert.deepEqual({ status, stderr }, { status: 0, stderr: '' })
      assert.match(stdout, hasLocalAddon ? /^hello package\n49\ntrue\n$/ : /^hello package\n49\n/)
      assert.ok(fileList.has(join(store, '@czmq/engine/dist/runtime/czmq_engine/values.py')))
    })
})
