// Sends the output of tasks to the host as messages, so that it stays in order with the replies and carries
// its task's number.

import { Writable } from 'node:stream'
import { StringDecoder } from 'node:string_decoder'
import { KIND } from '../message/message.ts'
import { ATOMIC_WRITE_BYTES, sendToHost } from './replies.ts'

const DESCRIPTORS = { stdout: 1, stderr: 2 } as const
/**
 * The number of characters that fit into one atomic write. Each takes up to 6 bytes in JSON, and 256 bytes
 * are reserved for the rest of the message.
 */
const MAX_CHUNK_LENGTH = Math.floor((ATOMIC_WRITE_BYTES - 256) / 6)

/**
 * Replaces `process.stdout` and `process.stderr` with streams that label output with its task's number.
 *
 * @param current returns the number of the running task, or 0
 */
export function redirectOutput(current: () => number): void {
  for (const name of ['stdout', 'stderr'] as const) {
    let stream: Writable | undefined
    Object.defineProperty(process, name, {
      configurable: true,
      enumerable: true,
      get: () => {
        stream ??= createOutputStream(name, current)
        return stream
      },
    })
  }
}

function createOutputStream(name: keyof typeof DESCRIPTORS, current: () => number): Writable {
  // A write may end in the middle of a multi-byte character
  const decoder = new StringDecoder()
  const stream = new Writable({
    write(chunk: Buffer, _encoding, done) {
      const text = decoder.write(chunk)
      for (let at = 0; at < text.length; at += MAX_CHUNK_LENGTH)
        sendToHost({
          kind: KIND.OUTPUT,
          task: current(),
          body: JSON.stringify([name, text.slice(at, at + MAX_CHUNK_LENGTH)]),
        })
      done()
    },
  })
  return Object.assign(stream, { fd: DESCRIPTORS[name], isTTY: false })
}
