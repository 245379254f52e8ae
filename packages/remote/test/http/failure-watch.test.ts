import assert from 'node:assert/strict'
import { BadRequest, METRICS, type Remote } from '../../src/index.ts'
import { opened } from '../helpers/opened.ts'

describe('the listener of org.czmq.metrics.read', () => {
  const { context, daemon } = opened()
  let metrics: Remote<{ read(onFailures?: unknown): unknown }>
  let service: Remote<{ pass(): void; fail(): void }>
  let notified: string[]
  beforeEach(async () => {
    const made = await daemon({ metrics: true, grace: 0 })
    made.provide('com.foo.a', { pass: () => 1, fail: () => Promise.reject(new Error('no')) })
    const client = context()
    metrics = client.connect(made.address, METRICS)
    service = client.connect(made.address, 'com.foo.a')
    notified = []
  })
  const listen = async (name: string): Promise<unknown> => metrics.read(() => void notified.push(name))
  /** A notification would arrive before the reply of the second call. */
  const fail = async (): Promise<void> => {
    await assert.rejects(async () => service.fail())
    await metrics.read()
  }

  it('is called once, when 5% of the calls after it have failed', async () => {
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

  it('replaces the earlier one of its session', async () => {
    await listen('first')
    await listen('second')
    await fail()
    assert.deepEqual(notified, ['second'])
  })

  it('must be a function, and is not called for failed calls of the metrics', async () => {
    await listen('first')
    await assert.rejects(async () => metrics.read('text'), BadRequest)
    await metrics.read()
    assert.deepEqual(notified, [])
  })
})
