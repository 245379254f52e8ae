import { XPublisher } from '../index.ts'
import { closeAfterError, flushAndClose } from './delivery.ts'
import { catchSignals } from './ending.ts'
import type { ExecCommand } from './exec.ts'
import { type ExecOptions, selectCommand } from './exec-option.ts'
import { selectFormat } from './formats.ts'
import { type InputOptions, readCommand, readMessages, repeatMessages } from './input.ts'
import { createSocket, type EndpointOptions, type OpenedSocket } from './opening.ts'
import { noticeIfSlow } from './output.ts'
import { ReaderGone, unsentInputError } from './problems.ts'
import type { TypeName } from './socket-types.ts'
import { ignoreSubscriptions, waitForSubscriptions } from './subscriptions.ts'
import { ProgressCounter } from './tally.ts'
import { receiveAll, sendAll, type TransferOptions } from './transfer.ts'

/** The options of the commands that send or receive messages. */
export interface ExchangeOptions extends EndpointOptions, ExecOptions, InputOptions, TransferOptions {
  wait?: number | undefined
  quiet?: boolean | undefined
}

/** Sends the input, and resolves once the last message has been delivered. */
export async function send(
  type: TypeName,
  endpoints: readonly string[],
  options: ExchangeOptions,
): Promise<void> {
  const command = selectCommand(options)
  catchSignals()
  const publishes = type === 'pub' || type === 'xpub'
  const opened = await createSocket(publishes && options.wait ? 'xpub' : type, endpoints, {
    ...options,
    sends: true,
  })

  await withSocket(opened, command ? {} : process.stdin, options, async (tally) => {
    if (command && type === 'push') await awaitReceivers(opened, options)
    else await awaitPeers(opened, options)
    await sendAll(opened, readInput(type, command, options), options, tally)
  })
}

/** Prints incoming messages. */
export async function receive(
  type: TypeName,
  endpoints: readonly string[],
  options: ExchangeOptions,
): Promise<void> {
  catchSignals()
  const opened = await createSocket(type, endpoints, options)
  const format = selectFormat(options, type === 'router')
  await withSocket(opened, process.stdout, options, (tally) => receiveAll(opened, format, options, tally))
}

/** Sends and receives concurrently until `count` messages have arrived, or indefinitely without `count`. */
export async function sendAndReceive(
  type: TypeName,
  endpoints: readonly string[],
  options: ExchangeOptions,
): Promise<void> {
  catchSignals()
  const opened = await createSocket(type, endpoints, { ...options, sends: true })
  const routed = type === 'router'
  const { rate, ...receiveOptions } = options

  await withSocket(opened, process.stdout, options, async (tally) => {
    await awaitPeers(opened, options)

    const sentTally = new ProgressCounter()
    let isInputSent = false
    // Sending normally needs no timeout of its own, because it stops when receiving times out. With
    // `--count 0` nothing is received, so apply `--timeout` to sending
    const timeout = options.count === 0 ? options.timeout : undefined
    const sent = sendAll(opened, readMessages(options, routed), { rate, timeout }, sentTally).then(() => {
      isInputSent = true
    })

    const received = receiveAll(opened, selectFormat(options, routed), receiveOptions, tally).catch(
      (error: unknown) => {
        const isInputLeft = !isInputSent && sentTally.messages > 0 && !process.stdin.isTTY
        throw error instanceof ReaderGone && isInputLeft ? unsentInputError() : error
      },
    )

    // Stop once enough messages have arrived, even if input remains. A failure in either direction ends both
    await Promise.race([received, sent.then(() => received)])
    if (options.count === 0) await sent
  })
}

function readInput(
  type: TypeName,
  command: ExecCommand | null,
  options: ExchangeOptions,
): AsyncIterable<Buffer[]> {
  if (command) return readCommand(command, options, type === 'router')
  const { count, message, file } = options
  const messages = readMessages(options, type === 'router')
  const isGiven = message !== undefined || file !== undefined
  return isGiven && count !== undefined ? repeatMessages(messages, count) : messages
}

/**
 * A stage starts its command only once its output has a peer. An absent receiver would not learn of the command's
 * failure, and the stage would keep its input for the receiver of a later run.
 */
async function awaitReceivers(opened: OpenedSocket, options: ExchangeOptions): Promise<void> {
  using _notice = noticeIfSlow(
    'waiting for receivers before the command starts; use --timeout to limit the time',
  )
  await awaitPeers(opened, { ...options, wait: options.wait ?? 1 })
}

async function awaitPeers(
  { socket, peers }: OpenedSocket,
  { wait, timeout }: ExchangeOptions,
): Promise<void> {
  if (wait === undefined) return
  if (!(socket instanceof XPublisher)) return peers.waitFor(wait, timeout)
  if (wait > 1) socket.verbosity = 'allSubs'
  try {
    await waitForSubscriptions(socket, wait, timeout)
  } catch (error) {
    await peers.throwIfCauseOf(error)
    throw error
  }
  // The next send reports a failure
  ignoreSubscriptions(socket).catch(() => undefined)
}

/** Runs `work`, then closes the socket and delivers its queued messages, even if `work` has failed. */
export async function withSocket(
  opened: OpenedSocket,
  dataStream: { isTTY?: boolean },
  { quiet }: { quiet?: boolean | undefined },
  work: (tally: ProgressCounter) => Promise<void>,
): Promise<void> {
  const tally = new ProgressCounter()
  tally.show(dataStream, quiet)
  try {
    await work(tally).finally(() => tally.hide())
  } catch (error) {
    throw await closeAfterError(opened, error)
  }
  await flushAndClose(opened)
}
