import assert from 'node:assert/strict'
import { runCode } from '../../helpers/child.ts'
import { describeIf } from '../../helpers/skip.ts'
import { hasAddon } from '../../helpers/tools.ts'

/** Runs a program in which `sweep()` frees every dropped object. Freed memory is overwritten. */
async function run(body: string): Promise<string> {
  const { code, stdout, stderr } = await runCode(
    `import assert from 'node:assert/strict'
    import { C, liveHandles, zarmour, zcert, zchunk, zconfig, zctx, ziflist, zloop, zmq, zpoller, zsocket, zstr, zuuid } from '$src/index.ts'
    const makeSweepDue = () => zchunk.destroy(zchunk.new(5 << 20))
    const sweep = () => { gc(); makeSweepDue(); zuuid.destroy(zuuid.new()) }
    ${body}`,
    { execArgv: ['--expose-gc'], env: { MALLOC_PERTURB_: '165' } },
  )
  assert.deepEqual({ code, stderr }, { code: 0, stderr: '' })
  return stdout
}

describeIf('the addon', hasAddon)('while a program blocks', () => {
  it('unreferenced objects, including resized ones, are freed without a forced collection', async () => {
    await run(`
      const original = zcert.new()
      for (const [kind, count, create] of [
        ['zcert', 100_000, () => zcert.dup(original)],
        ['zchunk', 400, () => zchunk.resize(zchunk.new(), 1 << 20)],
      ]) {
        for (let made = 0; made < count; made++) create()
        assert.ok(liveHandles(kind) < count * 0.8, liveHandles(kind) + ' of ' + kind)
      }`)
  })

  it('only unreachable memory is freed', async () => {
    await run(`
      const context = zctx.new()
      const { address, item, itemAddress, key } = (() => {
        for (const each of [zarmour, zcert, zchunk, ziflist, zuuid]) each.new()
        zconfig.new('dropped')
        zsocket.bind(zsocket.new(context, zmq.PULL), 'inproc://dropped')
        const certificate = zcert.new()
        const [item, other] = [1, 2].map(() => zconfig.locate(zconfig.fromObject({ a: { b: 'c' } }), 'a/b'))
        return { address: certificate.pointer, key: zcert.publicTxt(certificate), item, itemAddress: other.pointer }
      })()
      sweep()
      const kinds = ['zarmour', 'zchunk', 'ziflist', 'zuuid', 'zcert', 'zconfig']
      assert.deepEqual(kinds.map(liveHandles), [0, 0, 0, 0, 1, 2])
      assert.deepEqual([C.zcert_public_txt(address), zconfig.value(item), C.zconfig_value(itemAddress)], [key, 'c', 'c'])
      assert.throws(() => zsocket.bind(zsocket.new(context, zmq.PULL), 'inproc://dropped'), { code: 'EADDRINUSE' })`)
  })

  it('a function that creates an object can read an argument that is no longer referenced', async () => {
    await run(`
      const due = (handle) => { makeSweepDue(); gc(); return handle }
      const tree = () => due(zconfig.fromObject({ a: { b: 'c' } }))
      assert.equal(zcert.publicTxt(zcert.dup(due(zcert.new()))).length, 40)
      assert.equal(zuuid.str(zuuid.dup(due(zuuid.new()))).length, 32)
      assert.equal(String(zchunk.data(zchunk.dup(due(zchunk.new('text'))))), 'text')
      assert.equal(zconfig.get(zconfig.dup(tree()), 'a/b'), 'c')
      assert.equal(zconfig.get(zconfig.chunkLoad(due(zconfig.chunkSave(tree()))), 'a/b'), 'c')
      const names = []
      zconfig.execute(tree(), (item) => { sweep(); names.push(zconfig.name(item)) })
      assert.deepEqual(names, ['root', 'a', 'b'])`)
  })

  it('destroyed pollers and loops leave no memory behind', async () => {
    await run(`
      const socket = zsocket.new(zctx.new(), zmq.PULL)
      const uses = {
        zpoller() { const poller = zpoller.new(socket); zpoller.remove(poller, socket); zpoller.add(poller, socket); poller.destroy() },
        zloop() { const loop = zloop.new(); zloop.reader(loop, socket, () => 0); zloop.timer(loop, 1, 1, () => 0); loop.destroy() },
      }
      for (const [name, use] of Object.entries(uses)) {
        const heapAfter = (count) => { while (count--) use(); gc(); gc(); return process.memoryUsage().heapUsed }
        const before = heapAfter(5000)
        const bytes = (heapAfter(20_000) - before) / 20_000
        assert.ok(bytes < 40, bytes + ' bytes of each ' + name)
      }`)
  })

  it('EMFILE explains that sockets are not garbage-collected', async () => {
    const stdout = await run(`
      const context = zctx.new()
      try { for (;;) zsocket.new(context, zmq.PUSH) } catch (error) { console.log(error.message) }`)
    assert.match(
      stdout,
      /^EMFILE: .* this thread has \d+ open sockets\. Destroy .* not garbage-collected while/,
    )
  })
})
