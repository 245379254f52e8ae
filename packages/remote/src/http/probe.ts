// Checks whether an instance is alive, and reads its metrics. Replies are untrusted input, so they are
// validated.

import { performance } from 'node:perf_hooks'
import type { Context } from '../client/context.ts'
import { call, ping } from '../client/proxy.ts'
import type { Remote } from '../client/remote-types.ts'
import { ConnectionLost, RemoteError, ServiceNotAvailable, Timeout } from '../common/errors.ts'
import { type ErrorClassCount, MAX_ERROR_CLASSES } from '../services/error-classes.ts'
import { LATENCY_BUCKETS, METRICS, type MethodMetrics } from '../services/metrics.ts'
import type { NameRecord } from '../services/nameserver-api.ts'
import { MAX_CALL_SLOTS } from '../services/recent-calls.ts'
import { SOCKET_LIMIT_CODES } from '../transport/client-socket.ts'

/** The result of probing an instance. */
export interface ProbeResult {
  /** Whether the instance replied; null if the gateway could not probe it. */
  readonly up: boolean | null
  /** Null if the instance has no metrics, or they could not be read. */
  readonly methods: readonly MethodMetrics[] | null
  /** Why the instance is not up, or why its metrics could not be read. */
  readonly reason?: string
}

/** An instance that does not reply within this time is considered down. */
export const PROBE_TIMEOUT_MS = 2000
const MAX_METHODS = 10_000

/**
 * Returns a proxy for the interface `name` of the instance that `record` describes. Calls through the proxy
 * are not retried, and do not wait for a reconnection.
 */
export async function connectToInstance<T extends object>(
  context: Context,
  record: NameRecord,
  name: string,
): Promise<Remote<T>> {
  const { key } = record
  const options = { elsewhere: true, ...(key !== null && { key }) }
  const proxy = context.connectVerbatim<T>(await context.addressOf(record), name, options)
  return call(proxy, { timeout: PROBE_TIMEOUT_MS, retries: 0 }) as Remote<T>
}

interface MetricsApi {
  read(onFailures?: () => void): unknown
}

/**
 * Probes one instance. The connection's proxy is reused between probes. After a failed probe, the next one
 * chooses among the instance's addresses again.
 */
export class Prober {
  readonly #context: Context
  readonly #record: NameRecord
  readonly #onFailures: (() => void) | undefined
  #proxy: Remote<MetricsApi> | null = null

  /**
   * Creates a prober for the service instance that `record` describes.
   *
   * @param onFailures - A callback that the instance calls when its methods begin to fail, at most once after
   *   each probe.
   */
  constructor(context: Context, record: NameRecord, onFailures?: () => void) {
    this.#context = context
    this.#record = record
    this.#onFailures = onFailures
  }

  /** Probes the instance. Never rejects. */
  async probe(): Promise<ProbeResult> {
    const startUtilization = performance.eventLoopUtilization()
    const result = await this.#probeOnce()
    // If this thread was busy, for example with many reconnections, the reply may have arrived in time but
    // not been read. So probe once more before reporting the instance as down
    const isDoubtful =
      result.up === false && performance.eventLoopUtilization(startUtilization).active > PROBE_TIMEOUT_MS / 2
    return isDoubtful ? this.#probeOnce() : result
  }

  async #probeOnce(): Promise<ProbeResult> {
    const hasMetrics = this.#record.interfaces.includes(METRICS)
    if (!hasMetrics && this.#record.boot === '')
      return {
        up: null,
        methods: null,
        reason: 'It was not registered by a daemon, so its protocol is unknown',
      }

    try {
      this.#proxy ??= await connectToInstance<MetricsApi>(this.#context, this.#record, METRICS)
      if (hasMetrics)
        return validateMetrics(await this.#proxy.read(this.#onFailures), {
          needsRecent: this.#onFailures !== undefined,
        })
      await ping(this.#proxy)
      return { up: true, methods: null }
    } catch (error) {
      this.#proxy = null
      return classifyFailure(error, hasMetrics)
    }
  }
}

/** Returns the message of any thrown value. */
export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error)
}

/** Whether a call failed because the peer did not reply. */
export function isUnreachable(error: unknown): boolean {
  return [ServiceNotAvailable, ConnectionLost, Timeout].some((each) => error instanceof each)
}

function classifyFailure(error: unknown, hasMetrics: boolean): ProbeResult {
  const reason = messageOf(error)
  const isLocalError =
    !(error instanceof RemoteError) ||
    error.name === 'ConfigurationError' ||
    SOCKET_LIMIT_CODES.has((error.cause as { code?: unknown } | undefined)?.code)
  if (isLocalError) return { up: null, methods: null, reason }
  if (isUnreachable(error)) return { up: false, methods: null, reason }
  return { up: true, methods: null, reason: hasMetrics ? `Its metrics cannot be read: ${reason}` : reason }
}

function validateMetrics(reply: unknown, { needsRecent }: { needsRecent: boolean }): ProbeResult {
  if (!Array.isArray(reply) || !reply.every(isMethodMetrics))
    return { up: true, methods: null, reason: 'Its metrics are malformed' }
  if (reply.length > MAX_METHODS)
    return { up: true, methods: null, reason: `It has metrics of more than ${MAX_METHODS} methods` }
  if (needsRecent && reply.some(({ recent }) => recent === undefined))
    return {
      up: true,
      methods: null,
      reason: 'Its metrics are too old. Update its @czmq/remote to 0.6.0 or later',
    }
  return { up: true, methods: reply }
}

const isCount = (value: unknown): boolean => Number.isFinite(value) && (value as number) >= 0

function isErrorClassCount(value: unknown): boolean {
  const { name, code, count } = Object(value) as ErrorClassCount
  return typeof name === 'string' && typeof code === 'string' && isCount(count)
}

function isSlotList(value: unknown): boolean {
  const isSlot = (slot: unknown): boolean => Array.isArray(slot) && slot.length === 3 && slot.every(isCount)
  return Array.isArray(value) && value.length <= MAX_CALL_SLOTS && value.every(isSlot)
}

function isMethodMetrics(value: unknown): value is MethodMetrics {
  const {
    interface: name,
    method,
    calls,
    errors,
    errorClasses = [],
    inFlight,
    overdue = 0,
    invalid = 0,
    recent = [],
    seconds,
    buckets,
  } = Object(value) as MethodMetrics
  return (
    typeof name === 'string' &&
    typeof method === 'string' &&
    [calls, inFlight, overdue, invalid, seconds].every(isCount) &&
    typeof errors === 'object' &&
    errors !== null &&
    Object.values(errors).every(isCount) &&
    Array.isArray(errorClasses) &&
    errorClasses.length <= MAX_ERROR_CLASSES + 1 &&
    errorClasses.every(isErrorClassCount) &&
    Array.isArray(buckets) &&
    buckets.length === LATENCY_BUCKETS.length + 1 &&
    buckets.every(isCount) &&
    isSlotList(recent)
  )
}
