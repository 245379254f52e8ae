import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { mkdirSync } from 'node:fs'
import { promisify } from 'node:util'
import { Certificate } from '../../src/index.ts'
import { blocksOf, matchesExpected } from '../docs/blocks.ts'
import { freshFolder } from '../helpers/folder.ts'
import { freePort } from '../helpers/port.ts'
import { compilePeer, Program } from '../system/peers/program.ts'
import { binFolder, czmq, killRunningCommands, runCommand } from './command.ts'

const PORT = /(?<=:)55\d\d\b/g

/** Maps the page's TCP ports to free ones, because other programs may use them. */
async function freePorts(text: string): Promise<Map<string, string>> {
  const found = new Map<string, string>()
  for (const port of new Set(text.match(PORT))) found.set(port, String(await freePort('tcp')))
  return found
}

/** Returns each block of commands, with the output that the next block shows. */
function readSteps(): { script: string; says: string }[] {
  const blocks = blocksOf('command-line.md')
  return blocks.flatMap((block, index) => {
    const after = blocks[index + 1]
    return block.language === 'sh'
      ? [{ script: block.text, says: after?.language === 'text' ? after.text : '' }]
      : []
  })
}

describe('the page about the command line', function () {
  this.timeout(180_000)
  const folder = freshFolder()

  it('shows the actual output of its commands', async () => {
    const all = readSteps()
    const ports = await freePorts(all.map(({ script }) => script).join(''))
    const real = (text: string) => text.replace(PORT, (port) => ports.get(port) ?? port)
    const env = { ...process.env, PATH: `${binFolder()}:${process.env.PATH}` }
    for (const { script, says } of all) {
      const options = { cwd: folder(), env, timeout: 60_000 }
      const { stdout } = await promisify(execFile)('bash', ['-c', real(script)], options)
      assert.ok(matchesExpected(stdout.trim(), real(says).trim()), `${script}\nprinted\n${stdout}`)
    }
    assert.ok(all.length >= 9)
  })
})

describe('the command and a program in C', function () {
  this.timeout(180_000)
  const folder = freshFolder()
  afterEach(killRunningCommands)

  it('interoperate with the command as the server, using keys from either side', async () => {
    const path = (name: string) => `${folder()}/${name}`
    await runCommand('keygen', path('server'))
    await runCommand('keygen', path('client'), '--meta', 'name=Ada')
    const security = ['--certificate', path('server'), '--allow', path('client')]
    const rep = czmq('rep', '@tcp://127.0.0.1:*', ...security, '-m', 'from a shell', '--count', '1')
    const client = new Program(compilePeer(), [
      'client',
      await rep.endpoint(),
      path('client'),
      path('server'),
    ])
    assert.equal(await client.waitForLine(), 'from a shell')
    await client.end()
    assert.equal((await rep.ended()).stdout, 'question\n')
  })

  it('interoperate with the command as the client', async () => {
    const path = (name: string) => `${folder()}/${name}`
    mkdirSync(path('clients'))
    await runCommand('keygen', path('server'))
    const { publicKey } = await Certificate.load(path('server'))
    await runCommand('keygen', path('clients/ada'), '--meta', 'name=Ada')
    const server = new Program(compilePeer(), ['server', path('server'), path('clients')])
    const keys = ['--server-key', publicKey, '--certificate', path('clients/ada')]
    assert.equal(
      (await runCommand('req', await server.waitForLine(), ...keys, '-m', 'hello')).stdout,
      'answer of C\n',
    )
    assert.match(await server.waitForLine(), /Ada$/)
    await server.end()
  })
})
