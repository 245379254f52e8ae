import { catchSignals, interruption } from './ending.ts'
import { type ExchangeOptions, withSocket } from './exchange.ts'
import { type Format, formatOf } from './formats.ts'
import { messagesOf, repeated } from './input.ts'
import { type Opened, opened } from './opening.ts'
import { print } from './output.ts'
import { pace } from './pace.ts'
import { UsageError } from './problems.ts'
import type { Tally } from './tally.ts'
import { inTime, receiving, sending } from './transfer.ts'

/** The options of `czmq rep`. */
export interface ReplyOptions extends ExchangeOptions {
  echo?: boolean | undefined
}

/** Sends each input message as a request, and prints the reply. */
export async function request(endpoints: readonly string[], options: ExchangeOptions): Promise<void> {
  catchSignals()
  const one = await opened('req', endpoints, options)
  const format = formatOf(options)
  const { count, message, file } = options
  const given = messagesOf(options)
  const isGiven = message !== undefined || file !== undefined
  const messages = isGiven && count !== undefined ? repeated(given, count) : given
  await withSocket(one, process.stdout, options, async (tally) => {
    if (options.wait !== undefined) await one.peers.arrived(options.wait, options.timeout)
    await askAll(one, messages, format, options, tally)
  })
}

async function askAll(
  one: Opened,
  messages: AsyncIterable<Buffer[]>,
  format: Format,
  { count = Number.POSITIVE_INFINITY, rate, timeout = -1 }: ExchangeOptions,
  tally: Tally,
): Promise<void> {
  if (count === 0) return
  const [socket, turn] = [sending(one), pace(rate)]
  const waiting = { timeout, signal: interruption }
  for await (const message of messages) {
    if (turn) await turn()
    await inTime(one, socket.send(message, waiting))
    const answer = await inTime(one, receiving(one).receive(waiting))
    tally.add(answer)
    await print(format.encode(answer))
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
  const one = await opened('rep', endpoints, options)
  await withSocket(one, process.stdout, options, (tally) => answerAll(one, options, tally))
}

async function answerAll(one: Opened, options: ReplyOptions, tally: Tally): Promise<void> {
  const { count = Number.POSITIVE_INFINITY, timeout = -1, rate } = options
  const format = formatOf(options)
  const answers = answersOf(options)
  const turn = pace(rate)
  while (tally.messages < count) {
    const asked = await inTime(one, receiving(one).receive({ timeout, signal: interruption }))
    tally.add(asked)
    await print(format.encode(asked))
    if (turn) await turn()
    const answer = await answers(asked)
    if (answer === null) return
    await inTime(one, sending(one).send(answer, { timeout, signal: interruption }))
    one.sent.messages++
  }
}

/** Returns a function that resolves to the reply for a request, or to null at the end of the input. */
function answersOf(options: ReplyOptions): (asked: Buffer[]) => Promise<Buffer[] | null> {
  if (options.echo) return async (asked) => asked
  const messages = messagesOf(options)
  if (options.message === undefined && options.file === undefined) return nextOf(messages)
  const again = nextOf(repeated(messages, Number.POSITIVE_INFINITY))
  return () => again()
}

function nextOf(messages: AsyncIterable<Buffer[]>): () => Promise<Buffer[] | null> {
  const iterator = messages[Symbol.asyncIterator]()
  return async () => {
    const { value, done } = await iterator.next()
    return done ? null : value
  }
}
