import assert from 'node:assert/strict'
import { collectWarnings } from '../../../../test/helpers/warnings.ts'
import { callback } from '../../src/index.ts'
import { useFixtures } from '../helpers/fixtures.ts'

describe('a method decorated with @callback', () => {
  const { daemon: start, context } = useFixtures()

  it('reports its errors to both the local handler and the caller', async () => {
    const seen: unknown[] = []
    class Listener {
      @callback((error) => seen.push(error)) heard(text: string): string {
        if (text === '') throw new RangeError('nothing was said')
        return `heard ${text}`
      }
    }
    const daemon = await start()
    daemon.provide('com.foo.speaker', {
      speak: (listener: { heard(text: string): Promise<string> }, text: string) => listener.heard(text),
    })
    const speaker = context().connect<{ speak(listener: object, text: string): Promise<string> }>(
      daemon.address,
      'com.foo.speaker',
    )
    assert.equal(await speaker.speak(new Listener(), 'it'), 'heard it')
    assert.deepEqual(seen, [])
    await assert.rejects(speaker.speak(new Listener(), ''), { type: 'RangeError' })
    assert.match(String(seen[0]), /nothing was said/)
    assert.equal(seen.length, 1)
  })
})

describe("a method's onError", () => {
  const { daemon: start, context } = useFixtures()
  const failure = new Error('the disk is full')
  const fail = (): never => assert.fail('no price')

  for (const [title, onError] of Object.entries({
    throws: () => assert.fail(failure),
    rejects: () => Promise.reject(failure),
  }))
    it(`only causes a warning if it ${title}`, async () => {
      const daemon = await start()
      daemon.provide('com.foo.stock', { fail }, { methods: { fail: { onError } } })
      const proxy = context().connect<{ fail(): void }>(daemon.address, 'com.foo.stock')

      const warnings = await collectWarnings(() => assert.rejects(async () => proxy.fail(), /no price/))
      assert.deepEqual(
        warnings.map(({ code, message }) => [code, message]),
        [['CZMQ_REMOTE_LOG_FAILED', "onError of method 'fail' has failed: Error: the disk is full"]],
      )
    })
})
