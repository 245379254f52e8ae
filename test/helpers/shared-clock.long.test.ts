import assert from 'node:assert/strict'
import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { setTimeout as sleep } from 'node:timers/promises'
import { describeOnLinux } from './linux.ts'
import { SharedClock, suspend } from './shared-clock.ts'
import { skipWithout } from './skip.ts'
import { hasCompiler } from './tools.ts'
import { until } from './until.ts'

const PROGRAM = `process.on('message', () => process.send([performance.now(), Date.now()]))`
const STALL_MS = 2000

describeOnLinux('the shared clock', () => {
  let clock: SharedClock
  let [reader, other]: ChildProcess[] = []

  async function readClocks(child = reader as ChildProcess): Promise<number[]> {
    child.send('read')
    return (await once(child, 'message'))[0]
  }
  /**
   * Returns the time that has elapsed since `start`, by whichever of the child's clocks has advanced most.
   */
  const measureSince = async (start: number[]): Promise<number> =>
    Math.max(...(await readClocks()).map((each, index) => each - (start[index] ?? 0)))

  before(function () {
    if (!hasCompiler()) skipWithout(this, 'a C compiler')
  })
  beforeEach(async () => {
    clock = new SharedClock()
    ;[reader, other] = [1, 2].map(() => spawn(process.execPath, ['-e', PROGRAM], { stdio: [0, 1, 2, 'ipc'] }))
    await readClocks(other)
  })
  afterEach(() => {
    for (const each of [reader, other]) each?.kill('SIGKILL')
    clock.close()
  })

  it('stands still while any of its processes is stalled', async () => {
    other?.kill('SIGSTOP')
    const start = await readClocks()
    await sleep(STALL_MS)
    assert.ok((await measureSince(start)) < STALL_MS / 2)
  })

  it('stands still while the test is stalled', async () => {
    const start = await readClocks()
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, STALL_MS)
    assert.ok((await measureSince(start)) < STALL_MS / 2)
  })

  it('runs on without a process that the test has suspended', async () => {
    suspend(other as ChildProcess)
    const start = await readClocks()
    await until(async () => (await measureSince(start)) > STALL_MS / 2, { interval: 100 })
  })
})
