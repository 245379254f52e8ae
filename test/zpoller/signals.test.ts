import assert from 'node:assert/strict'
import { type Outcome, runCode } from '../helpers/child.ts'
import { describeIf } from '../helpers/skip.ts'
import { hasAddon } from '../helpers/tools.ts'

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

describeIf('the addon', hasAddon)('a signal between two waits', () => {
  const SETUP = `
    import { spawn } from 'node:child_process'
    import { once } from 'node:events'
    import { C, zloop, zpoller, zsock, zstr, zsys } from '$src/index.ts'
    const [jobs, sender] = [zsock.newPull('inproc://jobs'), zsock.newPush('inproc://jobs')]
    const poller = zpoller.new(jobs)
    zstr.send(sender, 'never read')
    const raise = (signal) => process.kill(process.pid, signal)
    // The clock moves only in pass(), so that a busy machine cannot turn a signal's copy into a later signal
    let seconds = 0
    process.uptime = () => seconds
    const pass = (milliseconds) => (seconds += milliseconds / 1000)
    const raiseLater = (signal) => pass(600) && wait() && raise(signal)
    const wait = () => zpoller.wait(poller, -1) ? 'ready' : zpoller.terminated(poller) && !zpoller.expired(poller) && 'ended'
    setInterval(() => {}, 1000)\n`

  async function assertPrints(code: string, lines: string[]): Promise<void> {
    const env = { CZMQ_EVENT_LOOP: 'addon' }
    const { stdout, stderr } = await runCode(`${SETUP}${code}\nprocess.exit()`, { env })
    assert.deepEqual(stdout.trim().split('\n'), lines, stderr)
  }

  it('ends one wait of a busy poller each time, also with a new listener', () =>
    assertPrints(
      `for (const signal of ['SIGTERM', 'SIGTERM', 'SIGINT']) {
        const heard = once(process, signal)
        raise(signal)
        console.log(wait(), wait())
        await heard
      }
      process.on('SIGINT', () => {})
      for (const _ of [1, 2]) console.log(raiseLater('SIGINT') && wait(), wait())`,
      Array(5).fill('ended ready'),
    ))

  const CLEANUP_STARTS = {
    'after a wait': `raise('SIGINT'); wait()`,
    'after a loop': `const loop = zloop.new(); zloop.reader(loop, jobs, () => void raise('SIGINT')); zloop.start(loop)`,
    'in the listener': `raise('SIGINT'); await once(process, 'SIGINT')`,
    'after the listener': `raise('SIGINT'); await once(process, 'SIGINT'); await new Promise(setImmediate)`,
    "after reading CZMQ's flag": `zsys.catchInterrupts(); zpoller.setNonstop(poller, true); raise('SIGINT'); zsys.interrupted()`,
  }
  for (const [when, start] of Object.entries(CLEANUP_STARTS))
    it(`is ignored as a copy for 500 ms by a cleanup that starts ${when}`, () =>
      assertPrints(
        `process.on('SIGINT', () => {})
        ${start}
        process.on('SIGTERM', () => {})
        console.log(raise('SIGINT') && wait(), pass(400) && wait())
        console.log(raise('SIGTERM') && pass(2000) && wait())
        console.log(raise('SIGINT') && wait(), wait())`,
        ['ready ready', 'ready', 'ended ready'],
      ))

  it('is not taken for a copy after 500 ms without a wait, if the event loop has run', () =>
    assertPrints(
      `process.on('SIGINT', () => {})
      console.log(raise('SIGINT') && wait())
      await new Promise((resolve) => setTimeout(resolve, 600))
      await new Promise((resolve) => setImmediate(resolve))
      console.log(raise('SIGINT') && wait())`,
      ['ended', 'ended'],
    ))

  it('is not taken for a copy after a wait that has blocked for 500 ms', () =>
    assertPrints(
      `process.uptime = () => performance.now() / 1000
      process.on('SIGINT', () => {})
      console.log(raise('SIGINT') && wait())
      zpoller.wait(zpoller.new(zsock.newPull('inproc://silent')), 600)
      console.log(raise('SIGINT') && wait())`,
      ['ended', 'ended'],
    ))

  it('ends one run of a busy loop, and no other blocking call', () =>
    assertPrints(
      `process.on('SIGTERM', () => {})
      const loop = zloop.new()
      let calls = 0
      zloop.reader(loop, jobs, () => {
        if (++calls === 3) raise('SIGTERM')
        zstr.send(sender, zstr.recv(jobs))
        return calls === 9 ? -1 : 0
      })
      for (const _ of [1, 2]) console.log(zloop.start(loop), calls)`,
      ['0 3', '-1 9'],
    ))

  it('ends no wait of a cleanup that its listener has started, even if other signals arrive', () =>
    assertPrints(
      `process.on('SIGHUP', () => {})
      await once(spawn('true'), 'exit')
      await new Promise((resolve) => {
        process.on('SIGTERM', () => resolve(console.log(wait())))
        raise('SIGTERM')
      })
      console.log(wait(), raise('SIGCHLD') && wait(), raise('SIGHUP') && wait())
      console.log(raiseLater('SIGTERM') && wait(), wait())`,
      ['ready', 'ready ready ready', 'ended ready'],
    ))

  it("ends no wait after the program has read CZMQ's flag", () =>
    assertPrints(
      `process.on('SIGTERM', () => {})
      zsys.catchInterrupts()
      zpoller.setNonstop(poller, true)
      console.log(raise('SIGTERM') && C.zsys_interrupted, wait())
      console.log(raiseLater('SIGTERM') && wait(), wait())`,
      ['1 ready', 'ended ready'],
    ))

  it("ends the loop whose handler's call it has interrupted", () =>
    assertPrints(
      `process.on('SIGTERM', () => {}).on('SIGHUP', () => {})
      const loop = zloop.new()
      let child
      zloop.reader(loop, jobs, () => {
        raise('SIGTERM')
        // One signal could arrive before the receive has begun, so another one is repeated
        child = spawn('sh', ['-c', 'while kill -HUP $PPID; do sleep 0.05; done'])
        console.log(zstr.recv(zsock.newPull('inproc://silent')))
        child.kill('SIGKILL')
      })
      console.log(zloop.start(loop))
      await once(child, 'exit')`,
      ['null', '0'],
    ))
})
