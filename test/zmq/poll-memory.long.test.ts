import assert from 'node:assert/strict'
import { runCode } from '../helpers/child.ts'

describe('a blocking loop', () => {
  const loops = {
    'zmq.poll': 'zmq.poll(items, 0)',
    'zloop.reader': 'zloop.reader(loop, socket, () => 0); zloop.readerEnd(loop, socket)',
  }
  for (const [name, statements] of Object.entries(loops)) {
    it(`does not grow with each call of ${name}`, async () => {
      const { stdout, stderr } = await runCode(`import { zctx, zloop, zmq, zsocket } from '$src/index.ts'
        const socket = zsocket.new(zctx.new(), zmq.PULL)
        const items = [zmq.pollitem({ socket })]
        const loop = zloop.new()
        const before = process.memoryUsage.rss()
        for (let count = 0; count < 200_000; count++) { ${statements} }
        console.log((process.memoryUsage.rss() - before) >> 20)`)
      assert.equal(stderr, '')
      assert.ok(Number.parseInt(stdout, 10) < 60, `it has grown by ${stdout.trim()} MiB`)
    })
  }
})
