import { deepEqual, ok, rejects } from 'node:assert/strict'
import { existsSync, mkdtempSync, readdirSync, realpathSync } from 'node:fs'
import { join } from 'node:path'
import { fc } from '../../../../test/helpers/fast-check.ts'
import { TransferFailed } from '../../src/index.ts'
import { type FolderEntry, walkFolder } from '../../src/transfer/folder-entries.ts'
import { FolderDownload } from '../../src/transfer/local-folders.ts'
import { testFolder } from '../bed/folder.ts'

const ROOT: FolderEntry = { path: '', kind: 'folder', size: 0, mode: 0o755 }

describe("the listing of a device's folder", () => {
  const { path: folder, remove } = testFolder()
  after(remove)

  it('is refused if a name is a path', async () => {
    for (const path of ['', '.', '..', '../a', 'a/b', '/a', 'a\0', '\ufffd'])
      await rejects(
        walkFolder(0, async (_, add) => add({ ...ROOT, kind: 'file', path })),
        /not a plain name/,
      )
  })

  it('is refused if it is endlessly deep or long', async () => {
    await rejects(
      walkFolder(0, async (_, add) => add({ ...ROOT, path: 'a'.repeat(99) })),
      /more than 4096 bytes/,
    )
    await rejects(
      walkFolder(0, async (_, add) => {
        for (const entry = { ...ROOT, path: 'a' }; ;) add(entry)
      }),
      /more than 250000 entries/,
    )
  })

  it('never leads out of the target, even over several downloads', () => {
    const path = fc.constantFrom('a', 'a', 'b', 'b', 'a/a', 'a/b', '../x', 'a/../../x')
    const target = fc.constantFrom('.', '..', 'a', 'a/..', 'b/..', '../x', 'a/a/..')
    const entry = fc.record({ path, target, kind: fc.constantFrom('file', 'folder', 'link') })
    return fc.assert(
      fc.asyncProperty(
        fc.array(fc.array(entry, { minLength: 1, maxLength: 3 }), { maxLength: 4 }),
        async (listings) => {
          const parent = realpathSync(mkdtempSync(join(folder, 'case')))
          const root = join(parent, 'copy')
          for (const members of [[], ...listings]) {
            const download = new FolderDownload(root)
            await download
              .install([ROOT, ...members.map((each) => ({ ...ROOT, ...each }))])
              .catch((error) => ok(error instanceof TransferFailed))
            await download.close()
          }
          deepEqual(readdirSync(parent), ['copy'])
          for (const each of ['a', 'b', 'a/a', 'a/b'].map((name) => join(root, name)).filter(existsSync))
            ok(realpathSync.native(each).startsWith(root))
        },
      ),
      { numRuns: 60, examples: [[[[{ path: 'a', target: '..', kind: 'link' }]]]] },
    )
  })
})
