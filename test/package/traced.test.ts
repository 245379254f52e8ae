import assert from 'node:assert/strict'
import {
  cpSync,
  mkdirSync,
  readdirSync,
  realpathSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { dirname, join, relative } from 'node:path'
import { nodeFileTrace } from '@vercel/nft'
import { freshFolder } from '../helpers/folder.ts'
import { chooseRounds } from '../helpers/rounds.ts'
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

/** Gives each package a folder of its own, with links to its dependencies. */
function installLikePnpm(modules: string): void {
  const hoisted = join(modules, '.pnpm/node_modules')
  const storeOf = (name: string): string => join(modules, '.pnpm', name.replace('/', '+'), 'node_modules')
  const link = (name: string, folder: string): void => {
    const path = join(folder, name)
    mkdirSync(dirname(path), { recursive: true })
    symlinkSync(relative(dirname(path), join(storeOf(name), name)), path)
  }
  copyPackages(hoisted)
  const names = readdirSync(hoisted).flatMap((each) =>
    each.startsWith('@') ? readdirSync(join(hoisted, each)).map((name) => `${each}/${name}`) : each,
  )
  for (const name of names) {
    mkdirSync(dirname(join(storeOf(name), name)), { recursive: true })
    renameSync(join(hoisted, name), join(storeOf(name), name))
    link(name, hoisted)
    if (name.startsWith('@koromix/')) link(name, storeOf('koffi'))
  }
  link('koffi', storeOf('czmq'))
  for (const name of ['czmq', '@czmq/engine']) link(name, modules)
}

describe('a deployment of the files that @vercel/nft traces', () => {
  const folder = freshFolder()

  const cases = [
    ['main.mjs', 'pnpm', installLikePnpm],
    ['main.cjs', 'npm', copyPackages],
  ] as const
  for (const [name, layout, install] of cases.slice(0, chooseRounds(1, 2)))
    it(`runs CURVE, gossip, actors and engines: ${name}, installed by ${layout}`, async () => {
      const [project, output] = [join(realpathSync(folder()), 'project'), join(folder(), 'output')]
      install(join(project, 'node_modules'))
      writeFileSync(join(project, name), IMPORTS[name] + PROGRAM)
      const { fileList } = await nodeFileTrace([join(project, name)], { base: project, exportsOnly: true })
      for (const file of fileList)
        cpSync(join(project, file), join(output, file), { recursive: true, verbatimSymlinks: true })
      rmSync(project, { recursive: true })

      const { status, stdout, stderr } = runInstalled(join(output, name))
      assert.deepEqual({ status, stderr }, { status: 0, stderr: '' })
      assert.match(stdout, hasLocalAddon ? /^hello package\n49\ntrue\n$/ : /^hello package\n49\n/)
      assert.ok([...fileList].some((file) => file.endsWith('runtime/czmq_engine/values.py')))
    })
})
