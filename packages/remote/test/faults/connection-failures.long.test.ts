import assert from 'node:assert/strict'
import { join } from 'node:path'
import { Forwarder } from '../../../../test/helpers/forwarder.ts'
import { itWithSharedClock, suspend } from '../../../../test/helpers/shared-clock.ts'
import { until } from '../../../../test/helpers/until.ts'
import {
  Cancelled,
  ConnectionLost,
  call,
  current,
  type Daemon,
  expose,
  Gone,
  method,
  ping,
  type Remote,
  release,
  Timeout,
} from '../../src/index.ts'
import { useFixtures } from '../helpers/fixtures.ts'
import { HEARTBEAT, SHORT_HEARTBEAT } from '../helpers/heartbeats.ts'
import { startTypeScript } from '../helpers/programs.ts'

describe('when a connection breaks', function () {
  this.timeout(180_000)
  const { daemon: start, context, also } = useFixtures()
  let daemon: Daemon
  let forwarder: Forwarder
  let through: string
  let worker: Remote<{
    count(): number
    gated(): Promise<number>
    tell(isHeld: boolean): unknown
    numbers(count: number): AsyncGenerator<number>
    large(): Buffer
    forever(): Promise<void>
  }>
  let gate = Promise.withResolvers<void>()
  let calls = 0
  let left: string[] = []

  beforeEach(async () => {
    calls = 0
    left = []
    gate = Promise.withResolvers<void>()
    daemon = await start({ heartbeat: HEARTBEAT, linger: 60_000 })
    const provided = {
      count: () => ++calls,
      gated: async () => {
        calls++
        await gate.promise
        return calls
      },
      tell: (isHeld: boolean) => {
        calls++
        forwarder.cut()
        return isHeld ? gate.promise : undefined
      },
      async *numbers(count: number) {
        try {
          for (let each = 0; each < count; each++) {
            if (each === 1000) await gate.promise
            yield each
          }
        } finally {
          left.push('stream')
        }
      },
      large: () => {
        calls++
        forwarder.cut()
        return Buffer.alloc(100_000)
      },
      forever: () => {
        calls++
        current().signal.addEventListener('abort', () => left.push('call'))
        return gate.promise
      },
    }
    daemon.provide('com.foo.worker', provided, { methods: { tell: { oneway: true } } })
    forwarder = also(new Forwarder(daemon.address))
    const com = context({ heartbeat: HEARTBEAT, patience: 60_000, timeout: 60_000 })
    through = await forwarder.start()
    worker = com.connect(through, 'com.foo.worker')
  })

  it('a running call gets its reply after reconnecting, and is not executed twice', async () => {
    const running = worker.gated()
    await until(() => calls === 1)
    forwarder.cut()
    gate.resolve()
    await until(() => daemon.statistics.running === 0)
    forwarder.restore()
    assert.equal(await running, 1)
    assert.equal(await worker.count(), 2)
    assert.equal(daemon.statistics.sessions, 1)
  })

  it('a call that carries the periodic acknowledgement (every 64th call) is not executed twice', async () => {
    while (calls < 63) await worker.count()
    const running = worker.gated()
    await until(() => calls === 64)
    gate.resolve()
    forwarder.cut()
    await until(() => daemon.statistics.running === 0)
    forwarder.restore()
    assert.equal(await running, 64)
    assert.equal(await worker.count(), 65)
  })

  it('a one-way call is not executed twice, whether it is still running or not', async () => {
    await worker.count()
    for (const isHeld of [false, true]) {
      const told = worker.tell(isHeld)
      await until(() => calls === (isHeld ? 3 : 2))
      // The forwarder runs in this process, so the reply cannot have passed before the connection was cut
      forwarder.restore()
      await told
    }
    gate.resolve()
    await until(() => daemon.statistics.running === 0)
    assert.equal(calls, 3)
  })

  it('a call whose reply was too large to cache fails with Gone, and is not executed twice', async () => {
    const answer = worker.large()
    await until(() => calls === 1)
    forwarder.restore()
    await assert.rejects(async () => answer, Gone)
    assert.equal(await worker.count(), 2)
  })

  it('a new call waits for the reconnection', async () => {
    assert.equal(await worker.count(), 1)
    const { connections } = forwarder
    forwarder.cut()
    // The client has noticed the outage once it tries to reconnect
    await until(() => forwarder.connections > connections)
    const waiting = worker.count()
    const attempts = forwarder.connections
    await until(() => forwarder.connections > attempts)
    assert.equal(calls, 1)
    forwarder.restore()
    assert.equal(await waiting, 2)
  })

  it('a stream resumes where it stopped', async () => {
    const seen: number[] = []
    for await (const each of worker.numbers(3000)) {
      seen.push(each)
      if (each !== 900) continue
      forwarder.cut()
      gate.resolve()
      setTimeout(() => forwarder.restore(), 50)
    }
    assert.deepEqual(
      seen,
      Array.from({ length: 3000 }, (_, index) => index),
    )
  })

  it('the service still ends the streams and calls that the client cancelled during the outage', async () => {
    const stream = await worker.numbers(3000)
    await stream.next()
    const giveUp = new AbortController()
    const running = call(worker, { signal: giveUp.signal }).forever()
    await until(() => calls === 1)
    forwarder.cut()
    // A ping that is sent before the client notices the outage fails with Timeout
    const isConnected = (): Promise<boolean> =>
      ping(worker, { timeout: 20 }).then(
        () => true,
        (error: unknown) => error instanceof Timeout,
      )
    while (await isConnected());
    await stream.return?.()
    giveUp.abort()
    await assert.rejects(async () => running, Cancelled)
    forwarder.restore()
    await until(() => left.length === 2)
    assert.deepEqual(left.sort(), ['call', 'stream'])
    gate.resolve()
  })

  it('cancellations and releases that were lost in transit are sent again', async () => {
    class Lender {
      @method lend(): object {
        return expose({ use: () => 1 })
      }

      [Symbol.dispose](): void {
        left.push('object')
      }
    }
    daemon.provide('com.foo.lender', Lender, { instance: 'percall' })
    const com = context({ heartbeat: HEARTBEAT, patience: 60_000, timeout: 60_000 })
    interface Both extends Lender {
      numbers(count: number): AsyncGenerator<number>
      forever(): Promise<void>
    }
    const lender = com.connect<Both>(through, 'com.foo.lender')
    const other = com.connect<Both>(through, 'com.foo.worker')
    const lent = await lender.lend()
    const stream = await other.numbers(3000)
    await stream.next()
    const giveUp = new AbortController()
    const running = call(other, { signal: giveUp.signal }).forever()
    await until(() => calls === 1)
    // The client has not noticed the outage yet, so all these messages are sent and lost
    forwarder.cut()
    release(lent)
    giveUp.abort()
    await stream.return?.()
    await assert.rejects(async () => running, Cancelled)
    forwarder.restore()
    await until(() => left.length === 3)
    assert.deepEqual(left.sort(), ['call', 'object', 'stream'])
    gate.resolve()
  })

  it('calls reject with ConnectionLost if the connection is not restored', async () => {
    const com = context({ heartbeat: HEARTBEAT, patience: 100 })
    const other = com.connect<{ gated(): Promise<number> }>(
      await also(new Forwarder(daemon.address)).start(),
      'com.foo.worker',
    )
    const running = other.gated()
    await until(() => calls === 1)
    await daemon.close()
    await assert.rejects(async () => running, ConnectionLost)
  })
})

describe('resources of a lost client', function () {
  this.timeout(180_000)
  const { daemon: start, also } = useFixtures()

  const ends = (signal: NodeJS.Signals) => async () => {
    const daemon = await start({ heartbeat: signal === 'SIGSTOP' ? SHORT_HEARTBEAT : HEARTBEAT, linger: 200 })
    const events: string[] = []
    daemon.provide('com.foo.tracker', {
      track: () => current().track({ close: () => events.push('released') }),
      async *endless() {
        try {
          for (;;) yield 1
        } finally {
          events.push('stream ended')
        }
      },
      never: () =>
        new Promise<void>((resolve) => {
          current().signal.addEventListener('abort', () => {
            events.push('aborted')
            resolve()
          })
        }),
    })
    const client = also(startTypeScript(join(import.meta.dirname, '../helpers/caller.ts'), [daemon.address]))
    assert.equal(await client.readLine(), 'ready')
    assert.deepEqual([daemon.statistics.sessions, daemon.statistics.running], [1, 1])
    if (signal === 'SIGSTOP') suspend(client.process)
    else client.process.kill(signal)
    await until(() => daemon.statistics.sessions === 0 && events.length === 5)
    assert.deepEqual(events.sort(), ['aborted', 'released', 'released', 'stream ended', 'stream ended'])
  }

  it('are all released when a client is killed', ends('SIGKILL'))
  itWithSharedClock('are all released when a client is suspended', ends('SIGSTOP'))
})
