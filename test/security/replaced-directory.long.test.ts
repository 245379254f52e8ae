import assert from 'node:assert/strict'
import { execFileSync, spawnSync } from 'node:child_process'
import { mkdirSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import type { Certificate } from '../../src/index.ts'
import { pageText } from '../docs/blocks.ts'
import { describeWith } from '../helpers/describe-with.ts'
import { freshFolder } from '../helpers/folder.ts'
import { ada, assertGreeted, guest, Scene, statusAt } from './scene.ts'

const hasShell = process.platform !== 'win32' && spawnSync('sh', ['-c', ':']).status === 0

/** Returns the command that the guide tells its reader to run with this program. */
function findCommand(program: string): string {
  const [, command] = new RegExp(`run\\s\`(${program} [^\`]+)\``).exec(pageText('changing-keys.md')) ?? []
  assert.ok(command, `the page has no command with ${program}`)
  return command
}

describeWith('sh', hasShell, 'replacing a directory of clients', () => {
  const folder = freshFolder()
  let scene: Scene
  beforeEach(() => {
    scene = new Scene()
  })
  afterEach(() => scene.close())

  async function createDirectory(name: string, client: Certificate): Promise<void> {
    mkdirSync(join(folder(), name))
    await client.toPublic().save(join(folder(), name, 'client'))
  }

  /** Serves `clients`, which allows Ada, and runs the command to allow only the guest. Returns Ada's status then. */
  async function replaceAda(command: string): Promise<number> {
    const { server, address } = await scene.serve({ allow: join(folder(), 'clients') })
    scene.connect(address, ada)
    await assertGreeted(server)

    await createDirectory('new', guest)
    execFileSync('sh', ['-c', command], { cwd: folder() })

    scene.connect(address, guest)
    await assertGreeted(server)
    return statusAt(scene.connect(address, ada))
  }

  it("rejects a removed client after the guide's mv commands", async () => {
    await createDirectory('clients', ada)
    assert.equal(await replaceAda(findCommand('mv')), 400)
  })

  it("rejects a removed client after the guide's ln command", async () => {
    await createDirectory('first', ada)
    symlinkSync('first', join(folder(), 'clients'))
    assert.equal(await replaceAda(findCommand('ln')), 400)
  })

  it('still accepts a removed client after a single mv', async () => {
    await createDirectory('clients', ada)
    assert.equal(await replaceAda('mv new clients'), 200)
  })
})
