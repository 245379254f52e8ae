import { CzmqError, Pull, type Readable, type Socket, type Writable } from '../index.ts'
import { checkSignals, interruption, isSignalCheckDue } from './ending.ts'
import type { Format } from './formats.ts'
import type { OpenedSocket } from './opening.ts'
import { print } from './output.ts'
import { createRateLimiter } from './pace.ts'
import { NoPeerLeft } from './peers.ts'
import { Failure } from './problems.ts'
import type { ProgressCounter } from './tally.ts'
import { TimedOut } from './timeout.ts'

/** A socket that can send. */
export type SendingSocket = Socket & Writable
/** A socket that can receive. */
export type ReceivingSocket = Socket & Readable

/** The limits of a transfer: number of messages, messages per second, and timeout in milliseconds. */
export interface TransferOptions {
  count?: number | undefined
  rate?: number | undefined
  timeout?: number | undefined
}

/** The maximum number of messages printed in one write. */
const MAX_BATCH_MESSAGES = 256

/** Returns the socket, after checking that it can send. */
export function asSender({ socket }: OpenedSocket): SendingSocket {
  if (!('send' in socket)) throw new TypeError('This socket cannot send')
  return socket as SendingSocket
}

/** Returns the socket, after checking that it can receive. */
export function asReceiver({ socket }: OpenedSocket): ReceivingSocket {
  if (!('receive' in socket)) throw new TypeError('This socket cannot receive')
  return socket as ReceivingSocket
}

/**
 * Sends the messages in order. Reads the next message only after the socket has accepted the previous one.
 */
export async function sendAll(
  opened: OpenedSocket,
  messages: AsyncIterable<Buffer[]>,
  { count = Number.POSITIVE_INFINITY, rate, timeout = -1 }: TransferOptions,
  tally: ProgressCounter,
): Promise<void> {
  if (count === 0) return

  const socket = asSender(opened)
  const throttle = createRateLimiter(rate)

  for await (const message of messages) {
    if (throttle) await throttle()
    if (isSignalCheckDue()) await checkSignals()

    try {
      opened.peers.throwIfRejected()
      if (!trySend(socket, message))
        await explainTimeout(opened, socket.send(message, { timeout, signal: interruption }))
    } catch (error) {
      // With `--linger 0`, messages may be lost, so ignore the failed handshake. This keeps the exit code
      // the same whether the handshake fails before or after the input ends
      if (error instanceof NoPeerLeft && opened.linger === 0) return
      throw error
    }

    tally.add(message)
    if (++opened.sent.messages >= count) return
  }
}

/** Sends without waiting. Returns false after a failure, too, so that `send` reports it. */
export function trySend(socket: Writable, message: Buffer | Buffer[]): boolean {
  try {
    return socket.trySend(message)
  } catch {
    return false
  }
}

/** Receives and prints up to `count` messages. */
export async function receiveAll(
  opened: OpenedSocket,
  format: Format,
  { count = Number.POSITIVE_INFINITY, rate, timeout = -1 }: TransferOptions,
  tally: ProgressCounter,
): Promise<void> {
  const socket = asReceiver(opened)
  const throttle = createRateLimiter(rate)
  const batchSize = throttle ? 1 : MAX_BATCH_MESSAGES
  for (let left = count; left > 0;) {
    const options = { timeout, signal: interruption }
    const receiving = socket.receiveMany(Math.min(batchSize, left), options)
    const batch = await explainTimeout(
      opened,
      receiving.catch((error) => checkEnd(socket, error)),
    )
    if (batch === null) return
    left -= batch.length
    for (const message of batch) tally.add(message)
    await print(Buffer.concat(batch.map((message) => format.encode(message))))
    if (throttle) await throttle()
  }
}

/** Returns null if a receive has failed only because `--senders` has closed the socket after its last message. */
function checkEnd(socket: Socket, error: unknown): null {
  if (!(socket instanceof Pull) || !(error instanceof CzmqError) || interruption.aborted) throw error
  if (error.code === 'ECONNRESET') {
    // The rest of the library's message advises options that the command lacks
    const [cause] = error.message.split('. ')
    throw new Failure(`${cause}. Look at that sender's output`)
  }
  if (!socket.closed || (error.code !== 'EAGAIN' && error.code !== 'EBADF')) throw error
  return null
}

/** Awaits a socket call. Turns a timeout into a `Failure` that describes the state of the peers. */
export async function explainTimeout<T>({ peers }: OpenedSocket, call: Promise<T>): Promise<T> {
  try {
    return await explainTimeoutWith(call, () => peers.reason)
  } catch (error) {
    await peers.throwIfCauseOf(error)
    throw error
  }
}

/** Like {@link explainTimeout}, but the caller supplies the reason. */
export async function explainTimeoutWith<T>(call: Promise<T>, reason: string | (() => string)): Promise<T> {
  try {
    return await call
  } catch (error) {
    interruption.throwIfAborted()
    if (!(error instanceof CzmqError) || error.code !== 'EAGAIN') throw error
    throw new TimedOut(typeof reason === 'string' ? reason : reason())
  }
}
