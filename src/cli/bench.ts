import { delivered } from './delivery.ts'
import { catchSignals, interruption } from './ending.ts'
import { abandon, type EndpointOptions, type Opened, opened } from './opening.ts'
import { printLine } from './output.ts'
import type { TypeName } from './socket-types.ts'
import { inTime, receiving, sending } from './transfer.ts'

/** The options of `czmq bench`. */
export interface BenchOptions extends EndpointOptions {
  count: number
  size: number
  json?: boolean | undefined
}

/** One side of a benchmark: its socket type, and a function that runs it and resolves to the results. */
interface Role {
  type: TypeName
  work: (one: Opened, options: BenchOptions) => Promise<Record<string, number>>
}

const ROLES = {
  send: { type: 'push', work: sendMessages },
  receive: { type: 'pull', work: receiveMessages },
  request: { type: 'req', work: measureRoundTrips },
  reply: { type: 'rep', work: answerRequests },
} satisfies Record<string, Role>

/** Runs one side of a benchmark and prints the results. */
export async function bench(
  role: keyof typeof ROLES,
  endpoints: readonly string[],
  options: BenchOptions,
): Promise<void> {
  catchSignals()
  const { type, work }: Role = ROLES[role]
  const one = await opened(type, endpoints, options)
  try {
    const measured = { role, ...(await work(one, options)) }
    const words = Object.entries(measured).map(([name, value]) => `${name} ${value}`)
    await printLine(options.json ? JSON.stringify(measured) : words.join(', '))
  } finally {
    abandon(one.socket)
  }
}

/** Measures the time until the last message has been handed to the operating system. */
async function sendMessages(one: Opened, { count, size, timeout = -1 }: BenchOptions) {
  const socket = sending(one)
  const message = Buffer.alloc(size)
  await one.peers.arrived(1, timeout === -1 ? undefined : timeout)
  const start = performance.now()
  for (let index = 0; index < count; index++)
    if (!socket.trySend(message)) await inTime(one, socket.send(message, { timeout, signal: interruption }))
  one.sent.messages = count
  await delivered(one)
  return { messages: count, ...throughput(count, count * size, performance.now() - start) }
}

/**
 * Starts the clock at the first message, because the sender's start time is unknown. That message is not
 * counted in the throughput.
 */
async function receiveMessages(one: Opened, { count, timeout = -1 }: BenchOptions) {
  const socket = receiving(one)
  const waiting = { timeout, signal: interruption }
  await inTime(one, socket.receive(waiting))
  let bytes = 0
  const start = performance.now()
  for (let left = count - 1; left > 0; ) {
    const batch = await inTime(one, socket.receiveMany(Math.min(left, 256), waiting))
    left -= batch.length
    bytes += sizeOf(batch)
  }
  return { messages: count, ...throughput(count - 1, bytes, performance.now() - start) }
}

function sizeOf(messages: readonly (readonly Uint8Array[])[]): number {
  let bytes = 0
  for (const frames of messages) for (const { length } of frames) bytes += length
  return bytes
}

/** Computes the throughput. The result is empty if there were no messages. */
function throughput(messages: number, bytes: number, milliseconds: number): Record<string, number> {
  if (messages === 0) return {}
  const seconds = Math.max(milliseconds, 1e-3) / 1000
  return {
    seconds: rounded(seconds, 3),
    'messages/s': Math.round(messages / seconds),
    'MB/s': rounded(bytes / 1e6 / seconds, 1),
  }
}

async function measureRoundTrips(one: Opened, { count, size, timeout = -1 }: BenchOptions) {
  const message = Buffer.alloc(size)
  const waiting = { timeout, signal: interruption }
  const [asker, listener] = [sending(one), receiving(one)]
  const times = new Float64Array(count)
  // The first round trip is not measured, because it waits for the connection
  for (let index = -1; index < count; index++) {
    const start = performance.now()
    await inTime(one, asker.send(message, waiting))
    await inTime(one, listener.receive(waiting))
    if (index >= 0) times[index] = (performance.now() - start) * 1000
  }
  return latencies(times.sort())
}

/** Summarises sorted round-trip times, in microseconds. */
function latencies(sorted: Float64Array) {
  const at = (part: number) =>
    rounded(sorted[Math.min(sorted.length - 1, Math.floor(part * sorted.length))] ?? 0, 1)
  return {
    'round trips': sorted.length,
    'min µs': at(0),
    'median µs': at(0.5),
    '99 % µs': at(0.99),
    'max µs': at(1),
  }
}

/** Echoes `count` requests, plus the first one, which the requester does not measure. */
async function answerRequests(one: Opened, { count, timeout = -1 }: BenchOptions) {
  const waiting = { timeout, signal: interruption }
  let answered = 0
  for (; answered <= count; answered++) {
    const message = await inTime(one, receiving(one).receive(waiting))
    await inTime(one, sending(one).send(message, waiting))
  }
  one.sent.messages = answered
  await delivered(one)
  return { answered }
}

function rounded(value: number, digits: number): number {
  return Number(value.toFixed(digits))
}
