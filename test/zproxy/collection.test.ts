import assert from 'node:assert/strict'
import { runCode } from '../helpers/child.ts'

describe('a zproxy that no code uses', () => {
  it('warns when it is garbage-collected, but only if it was forwarding', async () => {
    const { stdout, stderr, code } = await runCode(
      `
      import { liveHandles, zmq, zproxy } from '$src/index.ts'
      import { collectRepeatedly, collectUntil } from '$test/helpers/gc.ts'
      process.on('warning', ({ code }) => console.log(code))
      function create(name, ...sides) {
        const proxy = zproxy.new()
        for (const side of sides) zproxy[side](proxy, zmq.DEALER, '@inproc://' + name + side)
        return proxy
      }
      async function drop(label, use) {
        use()
        await collectUntil(() => liveHandles() === 0)
        await collectRepeatedly(2)
        console.log(label)
      }
      await drop('destroyed', () => create('a', 'frontend', 'backend').destroy())
      await drop('unfinished', () => void create('b', 'frontend'))
      await drop('forwarding', () => void create('c', 'frontend', 'backend'))`,
      { execArgv: ['--expose-gc'] },
    )
    assert.deepEqual({ stdout, code }, { stdout: 'destroyed\nunfinished\nCZMQ_PROXY\nforwarding\n', code: 0 })
    assert.match(stderr, /A zproxy was garbage-collected/)
  })
})
