import { Duplex } from 'node:stream'
import { setTimeout as delay } from 'node:timers/promises'
import { type Direction, Forwarder } from '../../../../test/helpers/forwarder.ts'
import { portOf } from '../../../../test/helpers/port.ts'
import { JetStreamQueue, type QueueOptions } from '../../src/jetstream.ts'

const PIECE_BYTES = 16_384
/** After a late timer, the link sends faster to catch up, but makes up for at most this much time. */
const CATCH_UP_MS = 500

export interface SlowQueue extends AsyncDisposable {
  readonly queue: JetStreamQueue
  readonly forwarder: Forwarder
  /** The bytes that have crossed the link. */
  readonly bytes: Readonly<Record<Direction, number>>
}

/** Opens a queue over a link that carries at most `bytesPerSecond` in each direction. */
export async function openSlowQueue(options: QueueOptions, bytesPerSecond: number): Promise<SlowQueue> {
  const forwarder = new Forwarder(String(options.servers))
  const bytes = { toBackend: 0, toClient: 0 }
  forwarder.through = (direction) =>
    Duplex.from(async function* (chunks: AsyncIterable<Buffer>) {
      let freeAt = 0
      for await (const chunk of chunks)
        for (let start = 0; start < chunk.length; start += PIECE_BYTES) {
          const piece = chunk.subarray(start, start + PIECE_BYTES)
          freeAt = Math.max(freeAt, performance.now() - CATCH_UP_MS) + (1000 * piece.length) / bytesPerSecond
          const waitMs = freeAt - performance.now()
          if (waitMs > 0) await delay(waitMs)
          bytes[direction] += piece.length
          yield piece
        }
    })
  const queue = await JetStreamQueue.open({
    ...options,
    servers: `127.0.0.1:${portOf(await forwarder.start())}`,
  })
  return {
    queue,
    forwarder,
    bytes,
    [Symbol.asyncDispose]: () => queue.close().finally(() => forwarder.close()),
  }
}
