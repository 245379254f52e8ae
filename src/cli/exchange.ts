import { XPublisher } from '../index.ts'
import { delivered } from './delivery.ts'
import { catchSignals } from './ending.ts'
import { formatOf } from './formats.ts'
import { type InputOptions, messagesOf, repeated } from './input.ts'
import { abandon, type EndpointOptions, type Opened, opened } from './opening.ts'
import type { TypeName } from './socket-types.ts'
import { ignoreSubscriptions, subscribed } from './subscriptions.ts'
import { Tally } from './tally.ts'
import { receiveAll, sendAll, type TransferOptions } from './transfer.ts'

/** The options of the commands that send or receive messages. */
export interface ExchangeOptions extends EndpointOptions, InputOptions, TransferOptions {
  wait?: number | undefined
  quiet?: boolean | undefined
}

/** Sends the input, and resolves once the last message has been handed to the operating system. */
export async function send(
  type: TypeName,
  endpoints: readonly string[],
  options: ExchangeOptions,
): Promise<void> {
  catchSignals()
  const publishes = type === 'pub' || type === 'xpub'
  const one = await opened(publishes && options.wait ? 'xpub' : type, endpoints, options)
  await withSocket(one, process.stdin, options, async (tally) => {
    await awaitPeers(one, options)
    await sendAll(one, inputOf(type, options), options, tally)
  })
}

/** Prints incoming messages. */
export async function receive(
  type: TypeName,
  endpoints: readonly string[],
  options: ExchangeOptions,
): Promise<void> {
  catchSignals()
  const one = await opened(type, endpoints, options)
  const format = formatOf(options, type === 'router')
  await withSocket(one, process.stdout, options, (tally) => receiveAll(one, format, options, tally))
}

/** Sends and receives concurrently until `count` messages have arrived, or indefinitely without `count`. */
export async function converse(
  type: TypeName,
  endpoints: readonly string[],
  options: ExchangeOptions,
): Promise<void> {
  catchSignals()
  const one = await opened(type, endpoints, options)
  const routed = type === 'router'
  const { rate, ...slow } = options
  await withSocket(one, process.stdout, options, async (tally) => {
    await awaitPeers(one, options)
    const sent = sendAll(one, messagesOf(options, routed), { rate }, new Tally())
    const received = receiveAll(one, formatOf(options, routed), slow, tally)
    // Stop once enough messages have arrived, even if input remains. A failure in either direction ends both
    await Promise.race([received, sent.then(() => received)])
    if (options.count === 0) await sent
  })
}

function inputOf(type: TypeName, options: ExchangeOptions): AsyncIterable<Buffer[]> {
  const { count, message, file } = options
  const messages = messagesOf(options, type === 'router')
  const isGiven = message !== undefined || file !== undefined
  return isGiven && count !== undefined ? repeated(messages, count) : messages
}

async function awaitPeers({ socket, peers }: Opened, { wait, timeout }: ExchangeOptions): Promise<void> {
  if (wait === undefined) return
  if (!(socket instanceof XPublisher)) return peers.arrived(wait, timeout)
  if (wait > 1) socket.verbosity = 'allSubs'
  await subscribed(socket, wait, timeout)
  void ignoreSubscriptions(socket)
}

/**
 * Runs `work`, then closes the socket. Queued messages are sent if `work` succeeds, and dropped if it fails.
 */
export async function withSocket(
  one: Opened,
  data: { isTTY?: boolean },
  { quiet }: { quiet?: boolean | undefined },
  work: (tally: Tally) => Promise<void>,
): Promise<void> {
  const tally = new Tally()
  tally.show(data, quiet)
  try {
    await work(tally)
    tally.hide()
    await delivered(one)
  } catch (error) {
    abandon(one.socket)
    throw error
  } finally {
    tally.hide()
  }
}
