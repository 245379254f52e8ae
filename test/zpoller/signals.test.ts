import assert from 'node:assert/strict'
import { type Outcome, runCode } from '../helpers/child.ts'

function runAndSignal(code: string): Promise<Outcome> {
  return runCode(code, { interrupt: 'SIGTERM' })
}

describe('SIGTERM during a blocking poll', () => {
  it('makes zpoller.wait return null, so that the listener can run', async () => {
    const { stdout, code } = await runAndSignal(`
      import { writeSync } from 'node:fs'
      import { zctx, zmq, zpoller, zsocket } from '$src/index.ts'
      const poller = zpoller.new(zsocket.new(zctx.new(), zmq.PULL))
      process.on('SIGTERM', () => { console.log('listener'); process.exit(0) })
      writeSync(1, 'waiting\\n')
      console.log(zpoller.wait(poller, -1), zpoller.terminated(poller), zpoller.expired(poller))
      setInterval(() => {}, 1000)`)
    assert.equal(stdout, 'waiting\nnull true false\nlistener\n')
    assert.equal(code, 0)
  })

  it('makes zmq.poll return 0', async () => {
    const { stdout, code } = await runAndSignal(`
      import { writeSync } from 'node:fs'
      import { zctx, zmq, zsocket } from '$src/index.ts'
      const item = zmq.pollitem({ socket: zsocket.new(zctx.new(), zmq.PULL) })
      process.on('SIGTERM', () => { console.log('listener'); process.exit(0) })
      writeSync(1, 'waiting\\n')
      console.log(zmq.poll([item], -1))
      setInterval(() => {}, 1000)`)
    assert.equal(stdout, 'waiting\n0\nlistener\n')
    assert.equal(code, 0)
  })

  it('kills the process if there is no listener', async () => {
    const { stdout, signal } = await runAndSignal(`
      import { writeSync } from 'node:fs'
      import { zctx, zmq, zpoller, zsocket } from '$src/index.ts'
      const poller = zpoller.new(zsocket.new(zctx.new(), zmq.PULL))
      writeSync(1, 'waiting\\n')
      zpoller.wait(poller, -1)`)
    assert.equal(stdout, 'waiting\n')
    assert.equal(signal, 'SIGTERM')
  })
})
