import { catchSignals, interruption } from './ending.ts'
import { type ExchangeOptions, withSocket } from './exchange.ts'
import { type Format, selectFormat } from './formats.ts'
import { readMessages, repeatMessages } from './input.ts'
import { createSocket, type OpenedSocket } from './opening.ts'
import { print } from './output.ts'
import { createRateLimiter } from './pace.ts'
import { ReaderGone, UsageError, unsentInputError } from './problems.ts'
import type { ProgressCounter } from './tally.ts'
import { asReceiver, asSender, explainTimeout } from './transfer.ts'

/** The options of `czmq rep`. */
export interface ReplyOptions extends ExchangeOptions {
  echo?: boolean | undefined
}

/** Sends each input message as a request, and prints the reply. */
export async function request(endpoints: readonly string[], options: ExchangeOptions): Promise<void> {
  catchSignals()
  const opened = await createSocket('req', endpoints, { ...options, sends: true })
  const format = selectFormat(options)
  const { count, message, file } = options
  const given = readMessages(options)
  const isGiven = message !== undefined || file !== undefined
  const messages = isGiven && count !== undefined ? repeatMessages(given, count) : given
  await withSocket(opened, process.stdout, options, async (tally) => {
    if (options.wait !== undefined) await opened.peers.waitFor(options.wait, options.timeout)
    await requestAll(opened, messages, format, options, tally)
  })
}

async function requestAll(
  opened: OpenedSocket,
  messages: AsyncIterable<Buffer[]>,
  format: Format,
  { count = Number.POSITIVE_INFINITY, rate, timeout = -1 }: ExchangeOptions,
  tally: ProgressCounter,
): Promise<void> {
  if (count === 0) return

  const socket = asSender(opened)
  const throttle = createRateLimiter(rate)
  const waitOptions = { timeout, signal: interruption }
  let isReaderGone = false

  for await (const message of messages) {
    if (isReaderGone) throw unsentInputError()
    if (throttle) await throttle()

    await explainTimeout(opened, socket.send(message, waitOptions))
    const answer = await explainTimeout(opened, asReceiver(opened).receive(waitOptions))
    tally.add(answer)

    try {
      await print(format.encode(answer))
    } catch (error) {
      if (!(error instanceof ReaderGone)) throw error
      isReaderGone = true
    }

    if (tally.messages >= count) return
  }
}

/**
 * Prints each request, and replies with the request itself, `--message`, `--file` or the next line of stdin.
 */
export async function reply(endpoints: readonly string[], options: ReplyOptions): Promise<void> {
  if (options.echo && (options.message ?? options.file))
    throw new UsageError('--echo sends each request back, so it cannot be used with --message or --file')
  catchSignals()
  const opened = await createSocket('rep', endpoints, { ...options, sends: true })
  await withSocket(opened, process.stdout, options, (tally) => replyToAll(opened, options, tally))
}

async function replyToAll(
  opened: OpenedSocket,
  options: ReplyOptions,
  tally: ProgressCounter,
): Promise<void> {
  const { count = Number.POSITIVE_INFINITY, timeout = -1, rate } = options
  const format = selectFormat(options)
  const nextReply = createReplySource(options)
  const throttle = createRateLimiter(rate)

  while (tally.messages < count) {
    const received = await explainTimeout(
      opened,
      asReceiver(opened).receive({ timeout, signal: interruption }),
    )
    tally.add(received)
    await print(format.encode(received))

    if (throttle) await throttle()
    const answer = await nextReply(received)
    if (answer === null) return
    await explainTimeout(opened, asSender(opened).send(answer, { timeout, signal: interruption }))
    opened.sent.messages++
  }
}

/** Returns a function that resolves to the reply for a request, or to null at the end of the input. */
function createReplySource(options: ReplyOptions): (received: Buffer[]) => Promise<Buffer[] | null> {
  if (options.echo) return async (received) => received
  const messages = readMessages(options)
  if (options.message === undefined && options.file === undefined) return createReader(messages)
  const again = createReader(repeatMessages(messages, Number.POSITIVE_INFINITY))
  return () => again()
}

function createReader(messages: AsyncIterable<Buffer[]>): () => Promise<Buffer[] | null> {
  const iterator = messages[Symbol.asyncIterator]()
  return async () => {
    const { value, done } = await iterator.next()
    return done ? null : value
  }
}
