import assert from 'node:assert/strict'
import { BadRequest, current, type Daemon, METRICS, type Remote } from '../../src/index.ts'
import { useFixtures } from '../helpers/fixtures.ts'
import { recordDeliveryWarnings } from '../helpers/warnings.ts'

describe('a failure listener passed to org.czmq.metrics.read()', () => {
  const { context, daemon } = useFixtures()
  const warnings = recordDeliveryWarnings()
  let metrics: Remote<{ read(onFailures?: unknown): unknown }>
  let service: Remote<{ pass(): void; fail(): void }>
  let notified: string[]
  let made: Daemon
  beforeEach(async () => {
    made = await daemon({ metrics: true, grace: 0 })
    made.provide('com.foo.a', { pass: () => 1, fail: () => Promise.reject(new Error('no')) })
    const client = context()
    metrics = client.connect(made.address, METRICS)
    service = client.connect(made.address, 'com.foo.a')
    notified = []
  })
  const listen = async (name: string): Promise<unknown> => metrics.read(() => void notified.push(name))
  /** Makes a failing call and then a round trip, so that any notification has arrived. */
  const fail = async (): Promise<void> => {
    await assert.rejects(async () => service.fail())
    await metrics.read()
  }

  it('is called only once, when 5% of the calls since read() have failed', async () => {
    await fail()
    await listen('first')
    await Promise.all(Array.from({ length: 30 }, () => service.pass()))
    await fail()
    assert.deepEqual(notified, [])
    await fail()
    assert.deepEqual(notified, ['first'])
    await fail()
    assert.deepEqual(notified, ['first'])
  })

  it('replaces the previous listener of its session', async () => {
    await listen('first')
    await listen('second')
    await fail()
    assert.deepEqual(notified, ['second'])
  })

  it('that throws causes at most one warning a minute', async () => {
    for (const name of ['first', 'second']) {
      await metrics.read(() => {
        notified.push(name)
        throw new Error(`${name}\nline`)
      })
      await fail()
      await metrics.read()
    }
    assert.deepEqual(notified, ['first', 'second'])
    assert.equal(warnings.length, 1)
    assert.match(warnings[0] ?? '', /^A reader .* could not be notified .*first\\nline"$/)
  })

  it('causes no warning if it rejects after a later read() has replaced it', async () => {
    const { promise, resolve } = Promise.withResolvers<void>()
    await metrics.read(() => promise.then(() => Promise.reject(new Error('late'))))
    await fail()
    await listen('second')
    resolve()
    await metrics.read()
    await metrics.read()
    assert.deepEqual(warnings, [])
  })

  it('causes no warning if the client disconnects while being notified', async () => {
    const other = context()
    const [called, left] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()]
    made.provide('com.foo.b', { track: () => current().track({ close: left.resolve }) })
    await other.connect<{ read(listener: unknown): unknown }>(made.address, METRICS).read(() => {
      called.resolve()
      return left.promise
    })
    await other.connect<{ track(): void }>(made.address, 'com.foo.b').track()
    await fail()
    await called.promise
    await other.close()
    await left.promise
    await metrics.read()
    assert.deepEqual(warnings, [])
  })

  it('must be a function, and is not triggered by failed calls to the metrics interface itself', async () => {
    await listen('first')
    await assert.rejects(async () => metrics.read('text'), BadRequest)
    await metrics.read()
    assert.deepEqual(notified, [])
  })
})
