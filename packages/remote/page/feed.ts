// The data of the current view. This file alone decides whether what the page shows is current.

import { useEffect, useState } from 'preact/hooks'
import type { Reply, Summary, Views } from '../src/http/dashboard/views.ts'
import { needsKey, usePolling } from './polling.ts'
import { type Route, searchOf, subjectOf } from './route.ts'

const POLL_INTERVAL_MS = 1000
/** The interval while instances are still being checked. */
const FAST_POLL_INTERVAL_MS = 300
/** Data is out of date if no reply has arrived for this long, as in a hidden tab or with a stalled gateway. */
const MAX_AGE_MS = 3000
const PATHS = { overview: 'instances', instance: 'instance', table: 'table', calls: 'callees' } as const

export type Freshness = 'live' | 'paused' | 'late' | 'offline'

export interface Feed {
  /** The reply for the current view; null while it is loading. */
  readonly reply: Reply<keyof Views> | null
  /** Undefined until the gateway has accepted a request. */
  readonly summary: Summary | undefined
  readonly error: Error | null
  readonly freshness: Freshness
  /** Whether the reply is for an earlier filter, order or page than the user has chosen. */
  readonly isBehind: boolean
  /** The `Date.now()` at which the data was current; null if there is none. */
  readonly updatedAt: number | null
  readonly isPaused: boolean
  /** Whether the page is paused without a snapshot, so that it has only its last reply. */
  readonly isHeld: boolean
  togglePause(): void
  /** Sends a request at once, for example with a new key. */
  retry(): void
}

/**
 * The state that the gateway keeps for a paused page. Its id is `new` until the gateway has assigned one, and null
 * if the gateway did not respond at that moment: a later snapshot would show other figures.
 */
interface Pause {
  readonly snapshot: string | null
  readonly at: number | null
}

const HELD: Pause = { snapshot: null, at: null }

function intervalAfter(reply: Reply<keyof Views> | null): number {
  return reply?.summary.states.checking ? FAST_POLL_INTERVAL_MS : POLL_INTERVAL_MS
}

export function useFeed(route: Route): Feed {
  const [pause, setPause] = useState<Pause | null>(null)
  const [attempt, setAttempt] = useState(0)
  const path = `dashboard/${PATHS[route.view]}?${searchOf({ ...route.query, snapshot: undefined })}`
  const isHeld = pause?.snapshot === null
  const polled = usePolling<Reply<keyof Views>>({
    path: isHeld ? null : pause ? `${path}&snapshot=${pause.snapshot}` : path,
    subject: subjectOf(route),
    interval: pause ? undefined : intervalAfter,
    attempt,
  })
  const { value, latest } = polled
  const error = isHeld ? null : polled.error

  useEffect(() => {
    const snapshot = latest?.value.snapshot
    if (latest && snapshot && pause?.snapshot === 'new') setPause({ snapshot, at: latest.at })
  }, [latest])

  useEffect(() => {
    if (error && !needsKey(error) && pause?.snapshot === 'new') setPause(HELD)
  }, [error])

  const updatedAt = pause?.at ?? latest?.at ?? null
  const isLate = useHasPassed(updatedAt === null ? null : updatedAt + MAX_AGE_MS)
  return {
    reply: value,
    summary: needsKey(error) ? undefined : latest?.value.summary,
    error,
    freshness: error ? 'offline' : pause ? 'paused' : isLate ? 'late' : 'live',
    isBehind: value !== null && latest?.path.replace(/&snapshot=[^&]*$/, '') !== path,
    updatedAt,
    isPaused: pause !== null,
    isHeld,
    togglePause: () => setPause(pause ? null : error || isLate ? HELD : { snapshot: 'new', at: null }),
    retry: () => setAttempt(attempt + 1),
  }
}

/** Returns whether a value of `Date.now()` has passed, and renders again when it does. */
function useHasPassed(deadline: number | null): boolean {
  const [passed, setPassed] = useState<number | null>(null)
  useEffect(() => {
    if (deadline === null) return undefined
    const timer = setTimeout(() => setPassed(deadline), deadline - Date.now())
    return () => clearTimeout(timer)
  }, [deadline])
  return deadline !== null && passed === deadline
}
