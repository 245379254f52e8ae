import assert from 'node:assert/strict'
import { mock } from 'node:test'
import { until } from '../../../../test/helpers/until.ts'
import {
  batchSettled,
  type CallOptions,
  call,
  current,
  type Daemon,
  expose,
  ping,
  type Remote,
} from '../../src/index.ts'
import { forceTimeout, useFixtures } from '../helpers/fixtures.ts'

interface Service {
  save(value?: number): void
  wait(): Promise<{ save(): void }>
}

describe('a call that is queued in a daemon', () => {
  const { context, daemon } = useFixtures()
  let [saved, waiting, gate] = [0, 0, Promise.withResolvers<void>()]
  beforeEach(() => {
    ;[saved, waiting, gate] = [0, 0, Promise.withResolvers<void>()]
  })

  const save = (): void => void saved++
  function wait(): Promise<void> {
    waiting++
    return gate.promise
  }
  const service = { save, wait: () => wait().then(() => expose({ save })) }

  async function startService(provide: (service: Daemon) => void, options = {}): Promise<Daemon> {
    const made = await daemon(options)
    provide(made)
    return made
  }
  const plainly = (each: Daemon): void => each.provide('test.late', service)
  const creating = (instance: 'single' | 'percall') => (each: Daemon) =>
    each.provide('test.late', Saver, {
      instance,
      methods: { save: {} },
      create: () => wait().then(() => new Saver()),
    })
  class Saver {
    save(): void {
      save()
    }
  }
  const slowSchema = {
    '~standard': { version: 1, vendor: 'test', validate: (value: unknown) => wait().then(() => ({ value })) },
  } as const

  type Case = [start: () => Promise<Daemon>, make?: (proxy: Remote<Service>) => PromiseLike<unknown>]
  const CASES: Record<string, Case> = {
    'a hook': [
      () =>
        startService((each) => {
          each.use((_, next) => wait().then(next))
          plainly(each)
        }),
    ],
    'the handshake': [() => startService(plainly, { handshake: wait })],
    'its instance': [() => startService(creating('single'))],
    'a per-call instance': [() => startService(creating('percall'))],
    'schema validation': [
      () =>
        startService((each) =>
          each.provide('test.late', service, { methods: { save: { schema: { args: [slowSchema] } } } }),
        ),
    ],
    'an earlier call of its batch': [
      () => startService(plainly),
      (proxy) => batchSettled(proxy, (each) => [each.wait(), each.save()]),
    ],
    'the result that it is pipelined on': [() => startService(plainly), (proxy) => proxy.wait().save()],
  }

  for (const [what, [start, make = (proxy: Remote<Service>) => proxy.save(1)]] of Object.entries(CASES))
    for (const end of ['has timed out', 'was cancelled'])
      it(`is not executed if it ${end} while it waited for ${what}`, async () => {
        const started = await start()
        const proxy = context().connect<Service>(started.address, 'test.late')
        const makeWith = (options: CallOptions): PromiseLike<unknown> => make(call(proxy, options))
        if (end === 'has timed out')
          await forceTimeout(
            (timeout) => makeWith({ timeout }),
            () => waiting > 0,
          )
        else {
          const controller = new AbortController()
          const result = makeWith({ signal: controller.signal })
          await until(() => waiting > 0)
          controller.abort()
          await assert.rejects(async () => result, { name: 'Cancelled' })
        }
        await waitUntilAllRead(started, proxy, what === 'the handshake')
        gate.resolve()
        await ping(proxy)
        await until(() => started.statistics.running === 0)
        assert.equal(saved, 0)
      })

  /**
   * Waits until the daemon has read its sockets. A session that is held in its handshake gets no reply to
   * PING, so another client makes the round trip instead.
   */
  async function waitUntilAllRead({ address }: Daemon, proxy: object, isHeld: boolean): Promise<void> {
    if (!isHeld) await ping(proxy)
    else
      await assert.rejects(async () =>
        context().connect<Service>(address, 'test.late', { version: '1.0' }).save(),
      )
  }
})

describe('the deadline of a call', () => {
  const { context, daemon } = useFixtures()

  it('does not move when the system clock is changed', async () => {
    const service = await daemon()
    service.provide('test.clock', {
      remainingAfter(step: number) {
        const now = Date.now()
        const clock = mock.method(Date, 'now', () => now + step)
        const { remaining } = current()
        clock.mock.restore()
        return remaining
      },
    })
    const proxy = context().connect<{ remainingAfter(step: number): number }>(service.address, 'test.clock')
    for (const step of [3_600_000, -3_600_000]) {
      const remaining = await call(proxy, { timeout: 60_000 }).remainingAfter(step)
      assert.ok(remaining > 0 && remaining <= 60_000, `${remaining} ms`)
    }
  })
})
