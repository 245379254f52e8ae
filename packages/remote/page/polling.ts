import { useEffect, useState } from 'preact/hooks'
import { ApiError, getJson, toError } from './api.ts'

/** The gateway is considered offline if it does not respond within this time. */
const REQUEST_TIMEOUT_MS = 8000
/** The delay before a failed request is repeated, if it would not be repeated otherwise. */
const RETRY_DELAY_MS = 1000

/** What to request, and how often. */
export interface Poll<Value> {
  /** Null to request nothing. */
  readonly path: string | null
  /** What the value describes. While only the path or the headers change, the previous value stays. */
  readonly subject: string
  readonly headers?: Record<string, string>
  /** Returns the delay before the next request. Without it, one successful request is enough. */
  readonly interval?: ((value: Value | null) => number) | undefined
  /** Polling restarts when this number changes. */
  readonly attempt?: number
}

/** The latest value for the subject, and the error if a later request has failed. */
export interface Polled<Value> {
  readonly value: Value | null
  readonly error: Error | null
  /** The latest value for any subject, with its path, and the `Date.now()` of its arrival. */
  readonly latest: {
    readonly subject: string
    readonly path: string
    readonly value: Value
    readonly at: number
  } | null
}

/** Polls the gateway. Polling pauses while the tab is hidden, so that the gateway can stop polling the services. */
export function usePolling<Value>({ path, subject, headers, interval, attempt }: Poll<Value>): Polled<Value> {
  const [latest, setLatest] = useState<Polled<Value>['latest']>(null)
  const [failure, setFailure] = useState<{ subject: string; error: Error } | null>(null)

  useEffect(() => {
    if (path === null) return undefined
    const stopped = new AbortController()
    const poll = async (): Promise<void> => {
      while (!stopped.signal.aborted) {
        const signal = AbortSignal.any([stopped.signal, AbortSignal.timeout(REQUEST_TIMEOUT_MS)])
        const value = await getJson<Value>(path, signal, headers).catch(toError)
        if (stopped.signal.aborted) return
        const hasFailed = value instanceof Error
        setFailure(hasFailed ? { subject, error: value } : null)
        if (!hasFailed) setLatest({ subject, path, value, at: Date.now() })

        if (hasFailed ? needsKey(value) : !interval) return
        await waitForNextPoll(interval?.(hasFailed ? null : value) ?? RETRY_DELAY_MS)
      }
    }
    void poll()
    return () => stopped.abort()
  }, [path, subject, JSON.stringify(headers), interval, attempt])

  // If the gateway does not respond, that holds for every subject
  const isRelevant = failure?.subject === subject || !(failure?.error instanceof ApiError)
  const value = latest?.subject === subject ? latest.value : null
  return { value, error: (isRelevant && failure?.error) || null, latest }
}

/** Whether the gateway has refused a request because its key is missing or wrong. */
export function needsKey(error: Error | null): error is ApiError {
  return error instanceof ApiError && error.status === 401
}

async function waitForNextPoll(delay: number): Promise<void> {
  await new Promise((resolve) => setTimeout(resolve, delay))
  while (document.hidden)
    await new Promise((resolve) => document.addEventListener('visibilitychange', resolve, { once: true }))
}
