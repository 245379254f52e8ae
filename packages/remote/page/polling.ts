import { useEffect, useState } from 'preact/hooks'
import type { Reply, Views } from '../src/http/dashboard/views.ts'
import { ApiError, getJson, toError } from './api.ts'
import { type Route, searchOf } from './route.ts'

/** The normal polling interval, and the shorter one while instances are still being checked. */
const [POLL_INTERVAL_MS, FAST_POLL_INTERVAL_MS] = [1000, 300]
/** The gateway is considered offline if it does not respond within this time. */
const REQUEST_TIMEOUT_MS = 8000
const PATHS = { overview: 'instances', instance: 'instance', table: 'table', calls: 'summary' } as const

/** The latest successful reply, and the error if a later request has failed. */
export interface PollResult {
  /** The subject of the reply; see {@link subjectOf}. */
  readonly subject: string
  readonly reply: Reply<keyof Views> | null
  readonly error: Error | null
}

/** Returns a key for the subject of a view, which ignores its filter, order and page. */
export function subjectOf({ view, query }: Route): string {
  return `${view} ${query.name ?? query.title ?? ''}`
}

/**
 * Polls the gateway for a view. Polling pauses while the tab is hidden, so that the gateway can stop polling
 * the services.
 *
 * @param options - Without `isLive`, only one request is sent. Polling restarts when `attempt` changes.
 */
export function usePolling(
  route: Route,
  { isLive, attempt }: { isLive: boolean; attempt: number },
): PollResult {
  const [polled, setPolled] = useState<PollResult>({ subject: '', reply: null, error: null })
  const path = `dashboard/${PATHS[route.view]}?${route.view === 'calls' ? '' : searchOf(route.query)}`
  const subject = subjectOf(route)
  useEffect(() => {
    const stopped = new AbortController()
    const { signal } = stopped
    const poll = async (): Promise<void> => {
      do {
        const reply = await request(path, signal)
        if (signal.aborted) return
        setPolled((before) =>
          reply instanceof Error ? { ...before, error: reply } : { subject, reply, error: null },
        )
        if (reply instanceof ApiError && reply.status === 401) return
        const isChecking = !(reply instanceof Error) && reply.summary.states.checking > 0
        await waitForNextPoll(isChecking ? FAST_POLL_INTERVAL_MS : POLL_INTERVAL_MS)
      } while (isLive && !signal.aborted)
    }
    void poll()
    return () => stopped.abort()
  }, [path, subject, isLive, attempt])
  return polled
}

function request(path: string, signal: AbortSignal): Promise<Reply<keyof Views> | Error> {
  return getJson<Reply<keyof Views>>(
    path,
    AbortSignal.any([signal, AbortSignal.timeout(REQUEST_TIMEOUT_MS)]),
  ).catch(toError)
}

async function waitForNextPoll(delay: number): Promise<void> {
  await new Promise((resolve) => setTimeout(resolve, delay))
  while (document.hidden)
    await new Promise((resolve) => document.addEventListener('visibilitychange', resolve, { once: true }))
}
