import { createHash } from 'node:crypto'
import type { Readable } from 'node:stream'
import { until } from '../../../../test/helpers/until.ts'
import { withStoppedClock } from './clock.ts'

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

/** An `it` whose test runs with a stopped clock, so that a stream's copy expires only through `advance`. */
export function itWithStoppedClock(title: string, body: Body): void {
  it(title, () => withStoppedClock(body))
}
