import assert from 'node:assert/strict'
import { liveHandles } from '../../src/handles/handle.ts'
import * as zframe from '../../src/zframe/index.ts'
import * as zmsg from '../../src/zmsg/index.ts'
import { closePair, openPair } from './pair.ts'

const ROUNDS = 5_000
const SAMPLES = 6
/** The heaps of C and V8 vary by up to 30 MB. Leaking one frame per round would add 80 MB. */
const MAX_GROWTH_BYTES = 48 * 2 ** 20
const payload = Buffer.alloc(4_096, 'x')

/** Returns the growth of C's memory over many rounds. */
function measureGrowth(round: () => void): number {
  const samples = Array.from({ length: SAMPLES }, () => sampleAfter(round))
  return Math.min(...samples.slice(-2)) - Math.min(...samples.slice(0, 2))
}

function sampleAfter(round: () => void): number {
  for (let count = 0; count < ROUNDS; count++) round()
  globalThis.gc?.()
  const { rss, heapTotal } = process.memoryUsage()
  return rss - heapTotal
}

describe('30 000 messages', function () {
  this.timeout(180_000)
  it('leak nothing when they are built, sent, received, split and destroyed', () => {
    const pair = openPair()
    const round = () => {
      const message = zmsg.new()
      zmsg.addmem(message, payload)
      zmsg.append(message, zframe.new(payload))
      zmsg.first(message)
      zmsg.send(message, pair.output)
      using received = zmsg.recv(pair.input)
      assert.ok(received)
      using popped = zmsg.pop(received)
      assert.ok(popped)
      assert.equal(zframe.size(popped), payload.length)
    }
    const grown = measureGrowth(round)
    closePair(pair)
    assert.equal(liveHandles(), 0)
    assert.ok(grown < MAX_GROWTH_BYTES, `${grown} bytes more`)
  })

  it('leak nothing when they are copied, encoded and decoded', () => {
    const round = () => {
      using message = zmsg.new()
      zmsg.addmem(message, payload)
      using copy = zmsg.dup(message)
      zmsg.addmsg(message, zmsg.dup(copy))
      using frame = zmsg.encode(message)
      using decoded = zmsg.decode(frame)
      assert.ok(decoded)
      zmsg.popstr(decoded)
      using inner = zmsg.popmsg(decoded)
      assert.ok(inner)
      using text = zframe.dup(frame)
      zframe.reset(text, payload)
      zframe.strhex(text)
    }
    const grown = measureGrowth(round)
    assert.equal(liveHandles(), 0)
    assert.ok(grown < MAX_GROWTH_BYTES, `${grown} bytes more`)
  })
})
