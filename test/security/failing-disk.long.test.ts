import assert from 'node:assert/strict'
import { readFileSync, realpathSync } from 'node:fs'
import { join } from 'node:path'
import { runCode } from '../helpers/child.ts'
import { freshFolder } from '../helpers/folder.ts'
import { preload } from '../helpers/preload.ts'

describe('certificates on a disk', () => {
  const folder = freshFolder()
  let env: NodeJS.ProcessEnv

  before(function () {
    const source = readFileSync(join(import.meta.dirname, 'failing-disk.c'), 'utf8')
    env = { ...preload(this, source), UV_USE_IO_URING: '0' }
  })

  async function outputOf(code: string): Promise<string[]> {
    const outcome = await runCode(
      `import { rmSync, writeFileSync } from 'node:fs'
      import { Certificate, CertificateStore, zcert } from '$src/index.ts'
      const [ada, store, handle] = [Certificate.generate(), new CertificateStore('keys/clients'), zcert.new()]
      async function failing(call, action) {
        writeFileSync('.fail-' + call, '')
        try { console.log(await action()) } catch (error) { console.log(error.message) }
        rmSync('.fail-' + call)
      }
      ${code}`,
      { env, cwd: folder() },
    )
    assert.deepEqual([outcome.code, outcome.stderr], [0, ''])
    return outcome.stdout
      .replaceAll(`${realpathSync(folder())}/`, '')
      .trim()
      .split('\n')
  }

  for (const save of [
    `await ada.save('ada')`,
    `await ada.save('ada', { overwrite: false })`,
    `zcert.save(handle, 'ada')`,
    `zcert.save(handle, 'ada', { overwrite: false })`,
  ])
    it(`survive a power cut after ${save}`, async () => {
      assert.deepEqual(await outputOf(save), ['flushed: ada ada_secret'])
    })

  it("survive a power cut with a store's new directories, and stay removed", async () => {
    const output = await outputOf(`await store.add(ada, { name: 'ada' }); await store.remove(ada.publicKey)`)
    assert.deepEqual(output, ['flushed: clients', 'flushed: keys', 'flushed: ada', 'flushed:'])
  })

  it('are read again after a failed read', async () => {
    const output = await outputOf(`await store.add(ada)
      await failing('read', () => store.lookup(ada.publicKey))
      console.log((await store.problems()).length, await store.remove(ada.publicKey))`)
    assert.deepEqual(output.slice(-3), ['null', 'flushed:', '0 true'])
  })

  const NO_LINKS = 'cannot be written: its file system has no hard links. Create it elsewhere, and copy it'
  for (const [call, action, message] of [
    ['link', `ada.save('ada', { overwrite: false })`, `EPERM: 'ada_secret' ${NO_LINKS}`],
    ['link', `store.add(Certificate.generate(), { name: 'new' })`, `EPERM: 'keys/clients/new' ${NO_LINKS}`],
    ['rename', `zcert.savePublic(handle, 'ada')`, `EROFS: 'ada' cannot be written: read-only file system`],
    [
      'unlink',
      'store.remove(ada.publicKey)',
      `EROFS: 'keys/clients/ada' cannot be removed: read-only file system`,
    ],
    [
      'mkdir',
      `new CertificateStore('new').add(ada)`,
      `ENOSPC: 'new' cannot be written: no space left on device`,
    ],
  ])
    it(`name the cause if ${call} fails in ${action}`, async () => {
      const output = await outputOf(`await store.add(ada, { name: 'ada' })
        await failing('${call}', () => ${action})`)
      assert.equal(output.at(-1), message)
    })
})
