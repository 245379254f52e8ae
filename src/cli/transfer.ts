import { CzmqError, type Readable, type Socket, type Writable } from '../index.ts'
import { interruption } from './ending.ts'
import type { Format } from './formats.ts'
import type { Opened } from './opening.ts'
import { print } from './output.ts'
import { pace } from './pace.ts'
import { Failure } from './problems.ts'
import type { Tally } from './tally.ts'

/** A socket that can send. */
export type Sending = Socket & Writable
/** A socket that can receive. */
export type Receiving = Socket & Readable

/** The limits of a transfer: number of messages, messages per second, and timeout in milliseconds. */
export interface TransferOptions {
  count?: number | undefined
  rate?: number | undefined
  timeout?: number | undefined
}

/** The maximum number of messages printed in one write. */
const BATCH = 256

/** Returns the socket, after checking that it can send. */
export function sending({ socket }: Opened): Sending {
  if (!('send' in socket)) throw new TypeError('a socket that cannot send')
  return socket as Sending
}

/** Returns the socket, after checking that it can receive. */
export function receiving({ socket }: Opened): Receiving {
  if (!('receive' in socket)) throw new TypeError('a socket that cannot receive')
  return socket as Receiving
}

/**
 * Sends the messages in order. Reads the next message only after the socket has accepted the previous one.
 */
export async function sendAll(
  opened: Opened,
  messages: AsyncIterable<Buffer[]>,
  { count = Number.POSITIVE_INFINITY, rate, timeout = -1 }: TransferOptions,
  tally: Tally,
): Promise<void> {
  if (count === 0) return
  const socket = sending(opened)
  const turn = pace(rate)
  for await (const message of messages) {
    if (turn) await turn()
    opened.peers.check()
    if (!socket.trySend(message))
      await inTime(opened, socket.send(message, { timeout, signal: interruption }))
    tally.add(message)
    if (++opened.sent.messages >= count) return
  }
}

/** Receives and prints up to `count` messages. */
export async function receiveAll(
  opened: Opened,
  format: Format,
  { count = Number.POSITIVE_INFINITY, rate, timeout = -1 }: TransferOptions,
  tally: Tally,
): Promise<void> {
  const socket = receiving(opened)
  const turn = pace(rate)
  const most = turn ? 1 : BATCH
  for (let left = count; left > 0; ) {
    const options = { timeout, signal: interruption }
    const batch = await inTime(opened, socket.receiveMany(Math.min(most, left), options))
    left -= batch.length
    for (const message of batch) tally.add(message)
    await print(Buffer.concat(batch.map((message) => format.encode(message))))
    if (turn) await turn()
  }
}

/** Awaits a socket call. Turns a timeout into a `Failure` that describes the state of the peers. */
export async function inTime<T>({ peers }: Opened, call: Promise<T>): Promise<T> {
  return inTimeOf(call, () => {
    peers.check()
    return peers.reason
  })
}

/** Like {@link inTime}, but the caller supplies the reason. */
export async function inTimeOf<T>(call: Promise<T>, reason: string | (() => string)): Promise<T> {
  try {
    return await call
  } catch (error) {
    interruption.throwIfAborted()
    if (!(error instanceof CzmqError) || error.code !== 'EAGAIN') throw error
    throw new Failure(`timed out: ${typeof reason === 'string' ? reason : reason()}`)
  }
}
