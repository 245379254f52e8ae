import assert from 'node:assert/strict'
import { runCode } from '../helpers/child.ts'

/** Defines `socket`, `events`, `cause(events)`, and `pass(intervals)` for intervals of 5 s. */
const SETUP = `import timers from 'node:timers'
  const intervals = []
  const { setInterval } = timers
  timers.setInterval = (callback, delay) => {
    if (delay !== 5000) return setInterval(callback, delay)
    intervals.push(callback)
    return setInterval(() => {}, delay)
  }
  const { Pull } = await import('$src/index.ts')
  const [holder, socket] = [new Pull(), new Pull()]
  const taken = await holder.bind('tcp://127.0.0.1:*')
  const { events } = socket
  process.on('warning', ({ code }) => console.log(code))
  function cause(count) {
    // A failed bind causes 'close' and 'bind:error'
    for (; count > 0; count -= 2) try { socket.bindSync(taken) } catch {}
  }
  function pass(count) {
    while (count-- > 0) for (const each of intervals) each()
  }
  async function report(address) {
    address ??= await socket.bind('tcp://127.0.0.1:*')
    let count = 0
    while ((await events.receive()).address !== address) count++
    await new Promise(setImmediate)
    console.log(count)
  }`

async function outputOf(code: string): Promise<string[]> {
  const outcome = await runCode(`${SETUP}\n${code}`, { execArgv: ['--no-warnings'] })
  assert.deepEqual([outcome.code, outcome.stderr], [0, ''])
  return outcome.stdout.trim().split('\n')
}

describe('unread events of a socket', () => {
  it('are limited to the newest 10,000, and the late reader gets one warning', async () => {
    const output = await outputOf(`cause(12_000)
      const newest = await socket.bind('tcp://127.0.0.1:*')
      pass(2)
      await new Promise(setImmediate)
      console.log('reading')
      await report(newest)`)
    assert.deepEqual(output, ['reading', 'CZMQ_DROPPED_EVENTS', '9999'])
  })

  it('are limited after the last listener has been removed', async () => {
    const output = await outputOf(`cause(2)
      await new Promise((resolve) => events.once('bind:error', resolve))
      cause(12_000)
      pass(2)
      let count = 0
      events.on('bind:error', () => (count += 2)).on('bind', () => { console.log(count); socket.close() })
      await socket.bind('tcp://127.0.0.1:*')`)
    assert.deepEqual(output.sort(), ['10000', 'CZMQ_DROPPED_EVENTS'])
  })

  it('are all kept up to the limit, without a warning', async () => {
    assert.deepEqual(await outputOf('cause(10_000); pass(3); await report()'), ['10000'])
  })

  it('are all kept for a reader that receives one in each interval', async () => {
    const output = await outputOf(`cause(12_000)
      for (let round = 0; round < 3; round++) { await events.receive(); pass(1) }
      await report()`)
    assert.deepEqual(output, ['11997'])
  })

  it('cause a warning for a rejection, if the reader has stopped after one event', async () => {
    const output = await outputOf(`const { Authenticator, Push } = await import('$src/index.ts')
      const { until } = await import('$test/helpers/until.ts')
      new Authenticator({ plain: new Map([['ada', 'secret']]) })
      const server = new Push({ plainServer: true, zapDomain: 'shop' })
      Object.assign(socket, { plainUsername: 'ada', plainPassword: 'wrong' })
      socket.connect(await server.bind('tcp://127.0.0.1:*'))
      await events.receive()
      let hasWarned = false
      process.once('warning', () => (hasWarned = true))
      await until(() => (pass(2), hasWarned))
      server.close()
      socket.close()`)
    assert.deepEqual(output, ['CZMQ_REJECTED'])
  })
})

describe('a long-lived signal', () => {
  it('does not grow with the loops over batches that have used it', async () => {
    const { code, stdout, stderr } = await runCode(
      `import { Pull, Push } from '$src/index.ts'
      const [pull, push, { signal }] = [new Pull(), new Push(), new AbortController()]
      push.connect(await pull.bind('inproc://batches'))
      async function heapAfter(loops) {
        while (loops-- > 0) {
          queueMicrotask(() => push.trySend('one'))
          for await (const _ of pull.batches(1, { signal })) break
        }
        for (let round = 0; round < 3; round++) { await new Promise(setImmediate); gc() }
        return process.memoryUsage().heapUsed
      }
      const before = await heapAfter(5000)
      console.log(((await heapAfter(30_000)) - before) / 30_000)
      signal.throwIfAborted()`,
      { execArgv: ['--expose-gc'] },
    )
    assert.deepEqual([code, stderr], [0, ''])
    assert.ok(Number(stdout) < 20, `${stdout.trim()} bytes for each loop`)
  })
})
