import assert from 'node:assert/strict'
import { Pull } from '../../../src/index.ts'
import { runCode } from '../../helpers/child.ts'
import { describePatched } from '../../helpers/patched.ts'
import { itConcurrently } from '../../helpers/together.ts'

const COUNT = 500

/**
 * Runs a worker that destroys its context with a backlog. The peer reads once the worker has returned, or after `pause`
 * milliseconds. Resolves to whether the worker had returned by then.
 */
async function destroyWithBacklog(setup: string, pause: number): Promise<boolean> {
  using peer = new Pull({ receiveHighWaterMark: 1, receiveBufferSize: 8192 })
  const address = await peer.bind('tcp://127.0.0.1:*')
  const { promise: hasReturned, resolve } = Promise.withResolvers<boolean>()
  const outcome = runCode(
    `import { Worker } from 'node:worker_threads'
    const worker = new Worker(\`import('$src/index.ts').then(({ zctx, zmq, zsocket, zstr }) => {
      const context = zctx.new()
      const tasks = zsocket.new(context, zmq.PUSH)
      ${setup}
      zsocket.connect(tasks, '${address}')
      for (let count = 0; count < ${COUNT}; count++) zstr.send(tasks, 'x'.repeat(30_000))
      zctx.destroy(context)
    })\`, { eval: true, execArgv: [] })
    worker.on('exit', () => console.log('returned'))`,
    { deadline: 110_000, onOutput: () => resolve(true) },
  )

  await peer.waitForPeers(1)
  const timer = setTimeout(resolve, pause, false)
  const result = await hasReturned
  clearTimeout(timer)
  for (let count = 0; count < COUNT; count++) await peer.receive()
  assert.equal((await outcome).code, 0)
  return result
}

describePatched('zctx.destroy in a worker, with a connected peer that does not read,', function () {
  this.timeout(120_000)
  itConcurrently({
    'returns by default, and exit still delivers': async () =>
      assert.equal(await destroyWithBacklog('', 60_000), true),
    'blocks for a linger of the context': async () =>
      assert.equal(await destroyWithBacklog('zctx.setLinger(context, -1)', 8000), false),
    'blocks for a linger of the socket': async () =>
      assert.equal(await destroyWithBacklog('zsocket.setLinger(tasks, 100_000)', 8000), false),
  })
})
