import type { Socket } from 'node:net'
import { Forwarder, mapChunks } from '../../../../test/helpers/forwarder.ts'

const GREETING_BYTES = 64
const FLAG = { MORE: 1, LONG: 2, COMMAND: 4 }

/** Returns the size of the first ZMTP message or command in `data`, or 0 if that is incomplete. */
function measureMessage(data: Buffer): number {
  for (let end = 0; end + 2 <= data.length;) {
    const flags = data.readUInt8(end)
    const body = end + (flags & FLAG.LONG ? 9 : 2)
    if (body > data.length) return 0
    end = body + (flags & FLAG.LONG ? data.readUInt32BE(end + 5) : data.readUInt8(end + 1))
    if (!(flags & FLAG.MORE)) return end <= data.length ? end : 0
  }
  return 0
}

/** Returns a function that takes the chunks of a connection, and yields its complete parts. */
function createSplitter(): (chunk: Buffer) => Generator<{ bytes: Buffer; isMessage: boolean }> {
  let [greetingLeft, rest]: [number, Buffer] = [GREETING_BYTES, Buffer.alloc(0)]
  return function* (chunk) {
    const greeting = chunk.subarray(0, greetingLeft)
    greetingLeft -= greeting.length
    yield { bytes: greeting, isMessage: false }
    rest = Buffer.concat([rest, chunk.subarray(greeting.length)])
    for (let size = measureMessage(rest); size > 0; size = measureMessage(rest)) {
      const bytes = rest.subarray(0, size)
      rest = rest.subarray(size)
      yield { bytes, isMessage: !(bytes.readUInt8(0) & FLAG.COMMAND) }
    }
  }
}

/** Handles a chosen message. `destination` is the socket to its receiver. */
export type Interception = (message: Buffer, destination: Socket) => void

/** A forwarder that counts the messages of both directions, and hands one of them to the test. */
export class CountingLine extends Forwarder {
  #messagesLeft = 0
  #intercept: Interception | undefined

  override through: Forwarder['through'] = (_, destination) => {
    const split = createSplitter()
    return mapChunks((chunk) => {
      for (const { bytes, isMessage } of split(chunk)) {
        if (!destination.writable) break
        if (isMessage && this.#intercept && --this.#messagesLeft === 0) this.#intercept(bytes, destination)
        else destination.write(bytes)
      }
      return Buffer.alloc(0)
    })
  }

  /** Passes the message with this number, counted from now and from 1, to `intercept` instead of its receiver. */
  interceptAt(number: number, intercept: Interception): void {
    this.#messagesLeft = number
    this.#intercept = intercept
  }

  /** Stops counting, and returns whether the chosen message was reached. */
  stopCounting(): boolean {
    this.#intercept = undefined
    return this.#messagesLeft <= 0
  }
}
