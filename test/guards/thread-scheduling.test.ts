import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { Context, Push } from '../../src/index.ts'
import { probePacketPriority } from '../../src/raw/system/privileges.ts'
import { runCode } from '../helpers/child.ts'
import { skipUnlessLinux } from '../helpers/linux.ts'
import { skipWithout } from '../helpers/skip.ts'

/** Root in a container usually lacks this privilege. */
const canUseRealTime = (): boolean =>
  process.getuid?.() === 0 && spawnSync('chrt', ['--fifo', '10', 'true']).status === 0

/** Runs code in an unprivileged process, and returns its output or the code of its error. */
async function runUnprivileged(code: string): Promise<string> {
  const { stdout, signal, stderr } = await runCode(`
    import { Context, Push } from '$src/index.ts'
    import { probePacketPriority } from '$src/raw/system/privileges.ts'
    new Push().close()
    if (process.getuid() === 0) {
      process.setgroups([])
      process.setgid(65534)
      process.setuid(65534)
    }
    try {
      ${code}
      console.log('ok')
    } catch (error) {
      console.log(error.code)
    }`)
  assert.equal(signal, null, stderr)
  return stdout.trim()
}

describe('the thread scheduling options of a Context', () => {
  before(function () {
    skipUnlessLinux(this)
  })

  for (const [options, expected] of [
    ['{ threadPriority: 10 }', 'EPERM'],
    ['{ threadPriority: 0 }', 'EPERM'],
    ['{ threadSchedulingPolicy: 1, threadPriority: 10 }', 'EPERM'],
    ['{ threadPriority: 10, threadSchedulingPolicy: 2 }', 'EPERM'],
    ['{ threadSchedulingPolicy: 3 }', 'ok'],
    ['{ threadSchedulingPolicy: 5 }', 'ok'],
    ['{ threadSchedulingPolicy: 99 }', 'ERR_INVALID_ARG_VALUE'],
  ]) {
    it(`${expected === 'ok' ? 'accepts' : `throws ${expected} for`} ${options} in an unprivileged process`, async () => {
      assert.equal(
        await runUnprivileged(`new Push({ context: new Context(${options}), linger: 0 }).close()`),
        expected,
      )
    })
  }

  it('refuse SCHED_DEADLINE and unknown policies', () => {
    for (const threadSchedulingPolicy of [6, 99])
      assert.throws(() => new Context({ threadSchedulingPolicy }), { code: 'ERR_INVALID_ARG_VALUE' })
  })

  it('throw EINVAL for a real-time policy without a valid priority', () => {
    using context = new Context({ threadSchedulingPolicy: 1 })
    assert.throws(() => new Push({ context }), { code: 'EINVAL' })
    assert.throws(() => new Context({ threadSchedulingPolicy: 1, threadPriority: 100 }), { code: 'EINVAL' })
  })

  it('are accepted for root, and do not affect the calling thread', async function () {
    if (!canUseRealTime()) skipWithout(this, 'root with real-time scheduling')
    const { stdout, signal } = await runCode(`
      import { readFileSync } from 'node:fs'
      import { Context, Push } from '$src/index.ts'
      const state = () => readFileSync('/proc/thread-self/stat', 'utf8').split(') ')[1].split(' ').slice(15, 17).join() + readFileSync('/proc/thread-self/sched', 'utf8').match(/policy.*/)
      const before = state()
      for (const options of [{ threadPriority: 10 }, { threadSchedulingPolicy: 1, threadPriority: 10 }])
        new Push({ context: new Context(options), linger: 0 }).close()
      console.log(state() === before)`)
    assert.deepEqual([stdout, signal], ['true\n', null])
  })

  it('throw EINVAL for an affinity to a CPU that does not exist', () => {
    class Pinned extends Context {
      constructor(processor: number) {
        super()
        this.setInt32Option(7, processor)
      }
    }
    using context = new Pinned(1000)
    assert.throws(() => new Push({ context }), { code: 'EINVAL' })
    using usual = new Pinned(0)
    new Push({ context: usual }).close()
  })
})

describe('probePacketPriority', () => {
  it('returns EPERM for a priority that needs privileges, and otherwise 0', async function () {
    skipUnlessLinux(this)
    assert.equal(probePacketPriority(6), 0)
    assert.equal(
      await runUnprivileged('console.log(probePacketPriority(7), probePacketPriority(6))'),
      '1 0\nok',
    )
  })
})
