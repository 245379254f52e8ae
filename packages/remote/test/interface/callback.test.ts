import assert from 'node:assert/strict'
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
