import assert from 'node:assert/strict'
import { randomUUID } from 'node:crypto'
import { Pull, Push } from '../../src/index.ts'
import { fc } from '../helpers/fast-check.ts'
import { closeAll, open } from './ends.ts'

/** Calls `sendMany` before a peer is connected, so that `change` runs while the call waits. Returns what arrives. */
async function sendWhile(messages: Iterable<string | string[]>, change: () => unknown): Promise<string[]> {
  const push = open(new Push({ sendHighWaterMark: 0 }))
  const pull = open(new Pull())
  const address = await push.bind(`inproc://${randomUUID()}`)
  const sending = push.sendMany(messages)
  await change()
  pull.connect(address)
  await sending
  await push.send('end')

  const received: string[] = []
  for await (const message of pull) {
    if (String(message) === 'end') break
    received.push(String(message))
  }
  return received
}

/** Returns a message that calls `onSend` when its frames are read. */
function createTrigger(text: string, onSend: () => unknown): string[] {
  let isSent = false
  const get = (): string => {
    if (!isSent) onSend()
    isSent = true
    return text
  }
  return Object.defineProperty([text], 0, { get })
}

describe('sendMany of a collection that changes while the call waits', () => {
  afterEach(closeAll)

  const arrayCases: [title: string, change: (list: string[]) => unknown, expected: string][] = [
    ['emptied', (list) => list.splice(0), 'abc'],
    ['overwritten', (list) => list.fill('x'), 'abc'],
    ['refilled with more, and the same last item', (list) => list.splice(0, 3, ...'xycd'), 'abc'],
    ['appended to', (list) => list.push('d', 'e'), 'abcde'],
  ]
  for (const [title, change, expected] of arrayCases)
    it(`sends ${expected} of an array that is ${title}`, async () => {
      const list = [...'abc']
      assert.deepEqual(await sendWhile(list, () => change(list)), [...expected])
    })

  it('does not send the next batch if that begins with the same messages', async () => {
    const list = ['a']
    const refill = async () => {
      list.length = 0
      await Promise.resolve()
      list.push('a', 'b')
    }
    assert.deepEqual(await sendWhile(list, refill), ['a'])
  })

  const setCases: [title: string, change: (set: Set<string>) => unknown, expected: string][] = [
    ['emptied', (set) => set.clear(), 'abc'],
    ['refilled with more', (set) => set.delete('a') && set.add('x').add('y'), 'abc'],
    ['added to', (set) => set.add('d').add('e'), 'abcde'],
  ]
  for (const [title, change, expected] of setCases)
    it(`sends ${expected} of a Set that is ${title}`, async () => {
      const set = new Set('abc')
      assert.deepEqual(await sendWhile(set, () => change(set)), [...expected])
    })

  it('sends the entries that a Map had, or that were added to it', async () => {
    const map = new Map(Object.entries({ a: '1', b: '2' }))
    assert.deepEqual(await sendWhile(map, () => map.set('c', '3')), ['a,1', 'b,2', 'c,3'])
    assert.deepEqual(await sendWhile(map, () => map.clear()), ['a,1', 'b,2', 'c,3'])
  })

  it('reads an iterator of the collection as it goes', async () => {
    const list = [...'abc']
    assert.deepEqual(await sendWhile(list.values(), () => list.splice(1, 1)), ['a', 'c'])
  })

  it('follows a work list however it grows', async () => {
    const sizes = fc.array(fc.constantFrom(1, 2, 999, 1001), { minLength: 1, maxLength: 4 })
    const property = fc.asyncProperty(sizes, fc.boolean(), async (steps, isSet) => {
      const list: (string | string[])[] = []
      const set = new Set<string | string[]>()
      const add = (message: string | string[]) => (isSet ? set.add(message) : list.push(message))
      let count = 0
      // The last message of each step appends the next step
      const grow = ([size = 0, ...rest]: number[]): void => {
        for (let left = size; left > 0; left--)
          add(left > 1 ? String(count++) : createTrigger(String(count++), () => grow(rest)))
      }

      grow(steps)
      const length = steps.reduce((sum, size) => sum + size, 0)
      const expected = Array.from({ length }, (_, index) => String(index))
      assert.deepEqual(await sendWhile(isSet ? set : list, () => undefined), expected)
    })
    await fc.assert(property, { numRuns: 20 })
  })
})
