import assert from 'node:assert/strict'
import { createHash } from 'node:crypto'
import type { Readable } from 'node:stream'
import { setImmediate } from 'node:timers/promises'
import { until } from '../../../../test/helpers/until.ts'
import { withStoppedClock } from './clock.ts'
import { recordWarnings } from './warnings.ts'

export const MIB = 1024 * 1024

/** Returns bytes that do not repeat, so that a lost, repeated or misplaced chunk changes their digest. */
export const createContent = (size: number): Buffer =>
  Buffer.from(new Uint32Array(size / 4).map((_, index) => index).buffer)

/** Resolves to the size and hash of a stream's content. */
export async function digest(chunks: AsyncIterable<Uint8Array> | Uint8Array[]): Promise<string> {
  const hash = createHash('sha1')
  let size = 0
  for await (const each of chunks) {
    hash.update(each)
    size += each.length
  }
  return `${size} ${hash.digest('hex')}`
}

/** Adds a progress listener, which makes the stream flow. */
export function countProgress(stream: Readable): { bytes: number } {
  const progress = { bytes: 0 }
  stream.on('data', (chunk: Buffer) => {
    progress.bytes += chunk.length
  })
  return progress
}

/** Waits until a stream has flowed as far as it can without the peer. */
export const untilStopped = (stream: Readable): Promise<void> =>
  until(() => stream.readableEnded || (stream.readableDidRead && stream.isPaused()))

type Body = (advance: (milliseconds: number) => void) => Promise<unknown>

/**
 * Returns an `it` whose test runs with a stopped clock, so that a stream's copy expires only through `advance`.
 * The test must cause `lossCount` warnings of a lost beginning, and no other `StreamWarning`.
 */
export function useFlowTests(): (title: string, body: Body, lossCount?: number) => void {
  const warnings = recordWarnings('StreamWarning')
  return (title, body, lossCount = 0) => {
    it(title, async () => {
      await withStoppedClock(body)
      await setImmediate()
      const expected = Array(lossCount).fill('A stream may arrive without its beginning')
      assert.deepEqual(
        warnings.map((each) => each.split(',')[0]),
        expected,
      )
    })
  }
}
