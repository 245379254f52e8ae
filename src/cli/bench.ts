import { flushAndClose } from './delivery.ts'
import { catchSignals, checkSignals, interruption, isSignalCheckDue } from './ending.ts'
import { closeImmediately, createSocket, type EndpointOptions, type OpenedSocket } from './opening.ts'
import { printLine } from './output.ts'
import type { TypeName } from './socket-types.ts'
import { asReceiver, asSender, explainTimeout, trySend } from './transfer.ts'

/** The options of `czmq bench`. */
export interface BenchOptions extends EndpointOptions {
  count: number
  size: number
  json?: boolean | undefined
}

/** One side of a benchmark: its socket type, and a function that runs it and resolves to the results. */
interface Role {
  type: TypeName
  work: (opened: OpenedSocket, options: BenchOptions) => Promise<Record<string, number>>
}

/**
 * The number of messages between two clock readings. Reading the clock for every message would lower the
 * throughput.
 */
const CLOCK_INTERVAL_MESSAGES = 64

const ROLES = {
  send: { type: 'push', work: sendMessages },
  receive: { type: 'pull', work: receiveMessages },
  request: { type: 'req', work: measureRoundTrips },
  reply: { type: 'rep', work: echoRequests },
} satisfies Record<string, Role>

/** Runs one side of a benchmark and prints the results. */
export async function runBenchmark(
  role: keyof typeof ROLES,
  endpoints: readonly string[],
  options: BenchOptions,
): Promise<void> {
  catchSignals()
  const { type, work }: Role = ROLES[role]
  const opened = await createSocket(type, endpoints, { ...options, sends: role !== 'receive' })
  try {
    const measured = { role, ...(await work(opened, options)) }
    const words = Object.entries(measured).map(([name, value]) => `${name} ${value}`)
    await printLine(options.json ? JSON.stringify(measured) : words.join(', '))
  } finally {
    closeImmediately(opened.socket)
  }
}

/** Measures the time until the last message has been handed to the operating system. */
async function sendMessages(opened: OpenedSocket, { count, size, timeout = -1 }: BenchOptions) {
  const socket = asSender(opened)
  const message = Buffer.alloc(size)
  await opened.peers.waitFor(1, timeout === -1 ? undefined : timeout)
  const start = performance.now()
  for (const { sent } = opened; sent.messages < count; sent.messages++) {
    if (sent.messages % CLOCK_INTERVAL_MESSAGES === 0 && isSignalCheckDue()) await checkSignals()
    if (!trySend(socket, message))
      await explainTimeout(opened, socket.send(message, { timeout, signal: interruption }))
  }
  await flushAndClose(opened)
  return { messages: count, ...computeThroughput(count, count * size, performance.now() - start) }
}

/**
 * Receives `count` messages and measures the throughput. The clock starts when the first message arrives,
 * because the sender's start time is unknown. So the first message does not count towards the throughput.
 */
async function receiveMessages(opened: OpenedSocket, { count, timeout = -1 }: BenchOptions) {
  const socket = asReceiver(opened)
  const waitOptions = { timeout, signal: interruption }
  await explainTimeout(opened, socket.receive(waitOptions))
  let bytes = 0
  const start = performance.now()
  for (let left = count - 1; left > 0;) {
    const batch = await explainTimeout(opened, socket.receiveMany(Math.min(left, 256), waitOptions))
    left -= batch.length
    bytes += countBytes(batch)
  }
  return { messages: count, ...computeThroughput(count - 1, bytes, performance.now() - start) }
}

function countBytes(messages: readonly (readonly Uint8Array[])[]): number {
  let bytes = 0
  for (const frames of messages) for (const { length } of frames) bytes += length
  return bytes
}

/** Computes the throughput. The result is empty if there were no messages. */
function computeThroughput(messages: number, bytes: number, milliseconds: number): Record<string, number> {
  if (messages === 0) return {}
  const seconds = Math.max(milliseconds, 1e-3) / 1000
  return {
    seconds: round(seconds, 3),
    'messages/s': Math.round(messages / seconds),
    'MB/s': round(bytes / 1e6 / seconds, 1),
  }
}

async function measureRoundTrips(opened: OpenedSocket, { count, size, timeout = -1 }: BenchOptions) {
  const message = Buffer.alloc(size)
  const waitOptions = { timeout, signal: interruption }
  const sender = asSender(opened)
  const receiver = asReceiver(opened)
  const times = new Float64Array(count)
  // The first round trip is not measured, because it waits for the connection
  for (let index = -1; index < count; index++) {
    const start = performance.now()
    await explainTimeout(opened, sender.send(message, waitOptions))
    await explainTimeout(opened, receiver.receive(waitOptions))
    if (index >= 0) times[index] = (performance.now() - start) * 1000
  }
  return summariseLatencies(times.sort())
}

/** Summarises sorted round-trip times, in microseconds. */
function summariseLatencies(sorted: Float64Array) {
  const percentile = (fraction: number) =>
    round(sorted[Math.min(sorted.length - 1, Math.floor(fraction * sorted.length))] ?? 0, 1)
  return {
    'round trips': sorted.length,
    'min µs': percentile(0),
    'median µs': percentile(0.5),
    '99 % µs': percentile(0.99),
    'max µs': percentile(1),
  }
}

/**
 * Echoes `count` + 1 requests, because the requester starts with an extra round trip that it does not
 * measure.
 */
async function echoRequests(opened: OpenedSocket, { count, timeout = -1 }: BenchOptions) {
  const waitOptions = { timeout, signal: interruption }
  let answered = 0
  for (; answered <= count; answered++) {
    const message = await explainTimeout(opened, asReceiver(opened).receive(waitOptions))
    await explainTimeout(opened, asSender(opened).send(message, waitOptions))
  }
  opened.sent.messages = answered
  await flushAndClose(opened)
  return { answered }
}

function round(value: number, digits: number): number {
  return Number(value.toFixed(digits))
}
