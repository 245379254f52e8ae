import assert from 'node:assert/strict'
import { liveHandles, type Zconfig, zchunk, zconfig } from '../../src/index.ts'
import { runChild, runCode } from '../helpers/child.ts'
import { chooseRounds } from '../helpers/rounds.ts'

const OPERATIONS: Record<string, (item: Zconfig) => unknown> = {
  atDepth: (item) => zconfig.atDepth(item, 1),
  child: zconfig.child,
  chunkSave: (item) => zchunk.destroy(zconfig.chunkSave(item)),
  comments: zconfig.comments,
  dup: (item) => zconfig.destroy(zconfig.dup(item)),
  execute: (item) => zconfig.execute(item, () => 0),
  filename: zconfig.filename,
  fprint: (item) => zconfig.fprint(item, { write: () => true }),
  get: (item) => zconfig.get(item, 'a'),
  hasChanged: zconfig.hasChanged,
  locate: (item) => zconfig.locate(item, 'a'),
  name: zconfig.name,
  new: (item) => zconfig.new('new', item),
  next: zconfig.next,
  print: zconfig.print,
  put: (item) => zconfig.put(item, 'x/y', '1'),
  removeSubtree: zconfig.removeSubtree,
  save: (item) => zconfig.save(item, '/dev/null'),
  setComment: (item) => zconfig.setComment(item, 'comment'),
  setName: (item) => zconfig.setName(item, 'name'),
  setValue: (item) => zconfig.setValue(item, 'value'),
  strSave: zconfig.strSave,
  toObject: zconfig.toObject,
  value: zconfig.value,
  walk: (item) => [...zconfig.walk(item)].length,
}

const ENDS: Record<string, (root: Zconfig, item: Zconfig) => void> = {
  'after its tree was destroyed': (root) => zconfig.destroy(root),
  'after its tree was disposed': (root) => root[Symbol.dispose](),
  'after it was removed': (_, item) => zconfig.remove(item),
  'after its parent was removed': (root) => zconfig.remove(zconfig.child(root) as Zconfig),
  'after the whole subtree was removed': (root) => zconfig.removeSubtree(root),
}

describe('zconfig lifecycle:', () => {
  function open(): { root: Zconfig; item: Zconfig } {
    const root = zconfig.strLoad('a\n    b = 1\n        c = 2\nd\n')
    return { root, item: zconfig.locate(root, 'a/b') as Zconfig }
  }

  for (const [name, operation] of Object.entries(OPERATIONS)) {
    it(`${name} works twice for roots and child items`, () => {
      const { root, item } = open()
      for (const each of [item, item, root, root]) operation(each)
      zconfig.destroy(root)
      assert.throws(() => operation(root), { code: 'ERR_CZMQ_DESTROYED' })
    })

    for (const [state, end] of Object.entries(ENDS)) {
      it(`${name} throws for an item, ${state}`, () => {
        const { root, item } = open()
        end(root, item)
        assert.throws(() => operation(item), { code: 'ERR_CZMQ_DESTROYED' })
        zconfig.destroy(root)
      })
    }
  }

  it('destroy throws for a child item, and can be called twice on the root', () => {
    const { root, item } = open()
    assert.throws(() => zconfig.destroy(item), { code: 'ERR_CZMQ_BORROWED' })
    assert.throws(() => item[Symbol.dispose](), { code: 'ERR_CZMQ_BORROWED' })
    zconfig.destroy(root)
    zconfig.destroy(root)
    zconfig.destroy(item)
    assert.throws(() => zconfig.remove(item), { code: 'ERR_CZMQ_DESTROYED' })
    assert.throws(() => zconfig.remove(root), { code: 'ERR_CZMQ_DESTROYED' })
    assert.throws(() => zconfig.reload(root), { code: 'ERR_CZMQ_DESTROYED' })
    assert.equal(liveHandles('zconfig'), 0)
  })

  it('a running walk throws once the tree is destroyed', () => {
    const { root } = open()
    const walk = zconfig.walk(root)
    walk.next()
    zconfig.destroy(root)
    assert.throws(() => walk.next(), { code: 'ERR_CZMQ_DESTROYED' })
    assert.throws(() => zconfig.walk(root), { code: 'ERR_CZMQ_DESTROYED' })
  })

  it('a tree is garbage-collected only when none of its items is referenced', async () => {
    const { stdout, stderr } = await runCode(
      `import { liveHandles, zconfig } from '$src/index.ts'
      import { collectUntil } from '$test/helpers/gc.ts'
      const item = (() => zconfig.locate(zconfig.strLoad('a\\n    b = 1\\n'), 'a/b'))()
      const drop = () => { for (const { item } of zconfig.walk(zconfig.strLoad('a\\n    b = 1\\n'))) item.kind }
      for (let each = 0; each < 500; each++) drop()
      await collectUntil(() => liveHandles() === 1)
      console.log(liveHandles(), zconfig.value(item))`,
      { execArgv: ['--expose-gc'] },
    )
    assert.deepEqual([stdout, stderr], ['1 1\n', ''])
  })

  it('wide and deep trees can be destroyed on the small stack of a worker thread', async function () {
    // C scans all siblings to add an item, which takes seconds of CPU time
    this.timeout(600_000)
    const width = chooseRounds(2000, 20_000)
    const { stdout, stderr, code, signal } = await runChild('test/zconfig/children/zconfig-worker.ts', {
      args: [String(width)],
      deadline: this.timeout(),
    })
    assert.deepEqual(
      { stdout, stderr, code, signal },
      { stdout: `${width} 256\n`, stderr: '', code: 0, signal: null },
    )
  })
})
