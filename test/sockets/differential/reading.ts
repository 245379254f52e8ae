import assert from 'node:assert/strict'
import { poll, readableStream, toReadable, type WaitOptions } from '../../../src/index.ts'
import { nextIteration } from '../ends.ts'
import type { AnySocket } from './script.ts'

/** Handles the messages of one step of a script. */
export interface Reader {
  /** The number of messages that are still wanted. Only `consume` and `batches` may deliver more. */
  left: number
  readonly options: WaitOptions
  /** Whether the reader awaits other work after each message or batch. */
  readonly isSlow: boolean
  readonly handle: (message: Buffer[]) => void
}

/** Hands messages to a reader, and resolves to whether it wants more. */
async function deliver(reader: Reader, messages: Buffer[][]): Promise<boolean> {
  for (const each of messages) reader.handle(each)
  reader.left -= messages.length
  if (reader.isSlow) await nextIteration()
  return reader.left > 0
}

async function receiveInto(socket: AnySocket, options: WaitOptions): Promise<Buffer[]> {
  const buffer = Buffer.alloc(64)
  try {
    return [buffer.subarray(0, await socket.receiveInto(buffer, options))]
  } catch (error) {
    return (error as { frames?: Buffer[] }).frames ?? Promise.reject(error as Error)
  }
}

/** Reads with a plain `receive()`, which zeromq.js supports too. */
export async function receiveWithoutOptions(socket: AnySocket, reader: Reader): Promise<void> {
  while (await deliver(reader, [await socket.receive()]));
}

/**
 * All ways to receive. Each resolves when the reader has enough, and rejects if a call times out or is
 * aborted.
 */
export const READ = {
  async receive(socket, reader) {
    while (await deliver(reader, [await socket.receive(reader.options)]));
  },
  async iterate(socket, reader) {
    for await (const message of socket) if (!(await deliver(reader, [message]))) break
  },
  async receiveMany(socket, reader) {
    while (await deliver(reader, await socket.receiveMany(Math.min(reader.left, 7), reader.options)));
  },
  async receiveInto(socket, reader) {
    while (await deliver(reader, [await receiveInto(socket, reader.options)]));
  },
  async tryReceive(socket, reader) {
    for (let message = socket.tryReceive(); message; message = socket.tryReceive())
      if (!(await deliver(reader, [message]))) break
  },
  async batches(socket, reader) {
    for await (const batch of socket.batches(50, reader.options)) if (!(await deliver(reader, batch))) break
  },
  async poll(socket, reader) {
    for await (const _ of poll([socket], reader.options)) {
      const message = socket.tryReceive()
      if (message && !(await deliver(reader, [message]))) break
    }
  },
  async consume(socket, reader) {
    const controller = new AbortController()
    const failures: unknown[] = []
    const handleAll = (messages: Buffer[][]): void => {
      if (controller.signal.aborted) failures.push('consume called its function after the abort')
      for (const each of messages) reader.handle(each)
      reader.left -= messages.length
      if (reader.left <= 0) controller.abort()
    }
    await socket.consume(handleAll, { signal: controller.signal }).catch((error: unknown) => {
      if (error !== controller.signal.reason) throw error
    })
    // Check the collected exceptions, because after the abort `consume` no longer reports an exception from
    // its callback
    assert.deepEqual(failures, [])
  },
  // Breaking out of a stream discards its buffered messages, so the two stream styles read until the socket
  // is closed
  async toReadable(socket, reader) {
    for await (const message of toReadable(socket)) await deliver(reader, [message as Buffer[]])
  },
  async readableStream(socket, reader) {
    for await (const message of readableStream(socket)) await deliver(reader, [message])
  },
} satisfies Record<string, (socket: AnySocket, reader: Reader) => Promise<void>>

export type ReadStyle = keyof typeof READ

/**
 * The receive styles that take no more messages than the reader wants, and can stop without losing a message.
 */
export const EXACT_STYLES = ['receive', 'iterate', 'receiveMany', 'receiveInto', 'tryReceive'] as const
export const STOPPABLE_STYLES = [...EXACT_STYLES, 'batches', 'poll', 'consume', 'consume'] as const
