import assert from 'node:assert/strict'
import { newPoolMemory, PoolUser } from '../../src/event-loop/thread-pool.ts'
import { runCode } from '../helpers/child.ts'

/** Creates `count` users of a libuv pool of four threads. */
function createPoolUsers(count: number): PoolUser[] {
  const pool = newPoolMemory()
  return Array.from({ length: count }, () => new PoolUser(pool, 4))
}

const NOW = 1_000_000
const LONG_WAIT = { inPool: true, milliseconds: 200 }
const SHORT_WAIT = { inPool: true, milliseconds: 20 }

describe('threads that wait with poll(2)', () => {
  it("leave one thread of libuv's pool free", () => {
    const users = createPoolUsers(5)
    assert.deepEqual(
      users.map((each) => each.begin(NOW)),
      [LONG_WAIT, LONG_WAIT, LONG_WAIT, SHORT_WAIT, SHORT_WAIT],
    )
    const last = users[4] as PoolUser
    const pauses = [20, 40, 80, 100, 100].map(() => {
      last.end(false)
      return last.begin(NOW)
    })
    assert.deepEqual(
      pauses,
      [20, 40, 80, 100, 100].map((milliseconds) => ({ inPool: false, milliseconds })),
    )
  })

  it('use a pool thread while messages keep arriving, or when another waiter releases its pool thread', () => {
    const [first, second, third, last] = createPoolUsers(4) as [PoolUser, PoolUser, PoolUser, PoolUser]
    for (const each of [first, second, third]) each.begin(NOW)
    last.end(false)
    assert.equal(last.begin(NOW).inPool, false)
    last.end(true)
    assert.deepEqual(last.begin(NOW), SHORT_WAIT)
    last.end(false)
    second.end(true)
    assert.deepEqual(last.begin(NOW), LONG_WAIT)
  })

  it('reclaim the pool threads of workers that were terminated while waiting', () => {
    const users = createPoolUsers(4)
    for (const each of users.slice(1)) each.begin(NOW)
    const [first] = users
    assert.deepEqual(first?.begin(NOW + 400), SHORT_WAIT)
    assert.deepEqual(first?.begin(NOW + 401), LONG_WAIT)
  })

  it('receive while the pool is full, and let the process exit afterwards', async () => {
    const outcome = await runCode(
      `import { getEnvironmentData } from 'node:worker_threads'
       import { Pull, Push } from '$src/index.ts'
       import { PoolUser, poolUser } from '$src/event-loop/thread-pool.ts'
       // Three threads that wait until the end
       const pool = getEnvironmentData('czmq:thread-pool')
       for (let each = 0; each < 3; each++) new PoolUser(pool, 4).begin(Date.now() + 1e9)
       const [one, other] = [new Pull(), new Pull()]
       const [toOne, toOther] = [new Push(), new Push()]
       toOne.connect(await one.bind('tcp://127.0.0.1:*'))
       toOther.connect(await other.bind('tcp://127.0.0.1:*'))
       const told = (socket) => socket.receive().then(String, (error) => error.code)
       const [first, second] = [told(one), told(other)]
       const inPause = (what) => {
         const timer = setInterval(() => {
           if (poolUser().begin().inPool) return
           clearInterval(timer)
           what()
         }, 5).unref()
       }
       inPause(() => toOne.send('first'))
       console.log(await first)
       inPause(() => toOther.send('second'))
       console.log(await second)
       const last = told(other)
       inPause(() => other.close())
       console.log(await last)
       one.receive({ timeout: 100 }).catch((error) => console.log('time is over', error.code))`,
      { env: { CZMQ_EVENT_LOOP: 'poll', UV_THREADPOOL_SIZE: '4' } },
    )
    assert.deepEqual([outcome.code, outcome.stderr], [0, ''])
    assert.equal(outcome.stdout, 'first\nsecond\nEAGAIN\ntime is over EAGAIN\n')
  })
})
