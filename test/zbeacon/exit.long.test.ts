import assert from 'node:assert/strict'
import { runChild, runCode } from '../helpers/child.ts'
import { describeNetwork, useNetwork } from './network.ts'

const EXIT_CODES = { 'a normal end': 0, 'process.exit': 7, 'an uncaught exception': 1 }
const PLACES = ['the main thread', 'a worker', 'a terminated worker']
const SITUATIONS = ['a beacon', 'a beacon without context', 'a raw beacon']

describeNetwork('a process with beacons', function () {
  this.timeout(180_000)

  useNetwork()

  async function assertEnds(situation: string, place: string): Promise<void> {
    for (const [ending, expected] of Object.entries(EXIT_CODES)) {
      const { code, signal, stdout, stderr } = await runChild('test/zbeacon/children/beacon-exit.ts', {
        args: [situation, ending, place],
      })
      assert.deepEqual({ code, signal, stdout }, { code: expected, signal: null, stdout: 'ready\n' }, stderr)
      if (expected === 1)
        assert.match(stderr, /^\S+\.js:\d+\n.*\n.*\^\n\nError: boom\n(?: {4}at .*\n)+\nNode/)
      else assert.equal(stderr, '')
    }
  }

  for (const situation of SITUATIONS)
    for (const place of PLACES)
      it(`exits cleanly with ${situation} open in ${place}`, () => assertEnds(situation, place))

  for (const place of PLACES.slice(1))
    it(`exits cleanly with ${place} blocked in zbeacon.recv`, () =>
      assertEnds('blocked in zbeacon.recv', place))

  it('is terminated by a signal while blocked in zbeacon.recv, unless the signal has a listener', async () => {
    const args = ['blocked in zbeacon.recv', 'none', 'the main thread']
    for (const listener of ['', '1']) {
      const { code, signal, stdout } = await runChild('test/zbeacon/children/beacon-exit.ts', {
        args,
        env: { LISTENER: listener },
        interrupt: 'SIGINT',
      })
      const expected = listener
        ? { code: 5, signal: null, stdout: 'ready\nreturned\n' }
        : { code: null, signal: 'SIGINT', stdout: 'ready\n' }
      assert.deepEqual({ code, signal, stdout }, expected)
    }
  })

  it('keeps sending beacons after a signal that has a listener', async () => {
    const { stdout, code } = await runCode(`
      import { zbeacon, zsocket } from '$src/index.ts'
      import { setTimeout } from 'node:timers/promises'
      const beacon = zbeacon.new(9999)
      let signals = 0
      process.on('SIGUSR2', () => signals++)
      zbeacon.setInterval(beacon, 10)
      zbeacon.publish(beacon, 'here')
      zbeacon.subscribe(beacon)
      const deadline = Date.now() + 60_000
      while (signals < 50 && Date.now() < deadline) {
        process.kill(process.pid, 'SIGUSR2')
        await setTimeout(1)
      }
      while (zbeacon.recvNowait(beacon));
      zsocket.setRcvtimeo(zbeacon.socket(beacon), 30_000)
      console.log(signals >= 50, String(zbeacon.recv(beacon)?.data))`)
    assert.deepEqual({ stdout, code }, { stdout: 'true here\n', code: 0 })
  })

  it('does not leak: unreferenced beacons are garbage-collected', async () => {
    const { stdout, stderr, code } = await runCode(
      `
      import { liveHandles, zbeacon, zctx } from '$src/index.ts'
      import { collectUntil } from '$test/helpers/gc.ts'
      import { readdirSync } from 'node:fs'
      const drop = () => {
        for (const beacon of [zbeacon.new(9999), zbeacon.new(zctx.new(), 9999)]) zbeacon.socket(beacon)
      }
      const threads = () => readdirSync('/proc/self/task').length
      zbeacon.destroy(zbeacon.new(9999))
      const before = threads()
      for (let count = 0; count < 20; count++) drop()
      await collectUntil(() => liveHandles() === 0 && threads() <= before)
      console.log(liveHandles(), threads() <= before)`,
      { execArgv: ['--expose-gc'] },
    )
    assert.deepEqual({ stdout, stderr, code }, { stdout: '0 true\n', stderr: '', code: 0 })
  })

  it('stops sending the beacon of a terminated worker', async () => {
    const { stdout, stderr, code } = await runChild('test/zbeacon/children/beacon-worker.ts')
    assert.deepEqual({ stdout, stderr, code }, { stdout: 'silent\nsilent\n', stderr: '', code: 0 })
  })
})
