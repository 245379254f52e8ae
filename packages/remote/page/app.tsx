import type { VNode } from 'preact'
import { useEffect, useErrorBoundary, useRef, useState } from 'preact/hooks'
import type { Reply, Views } from '../src/http/dashboard/views.ts'
import { ApiError, toError } from './api.ts'
import { Calls } from './calls/calls.tsx'
import { Header } from './components/header.tsx'
import { Notice, Text } from './components/text.tsx'
import { escapeControls } from './format.ts'
import { type PollResult, subjectOf, usePolling } from './polling.ts'
import { type Route, useRoute } from './route.ts'
import { InstancePage } from './views/instance.tsx'
import { KeyForm } from './views/key-form.tsx'
import { Overview } from './views/overview.tsx'
import { TablePage } from './views/table.tsx'

export function App(): VNode {
  const route = useRoute()
  const [isLive, setLive] = useState(true)
  const [attempt, setAttempt] = useState(0)
  const polled = usePolling(route, { isLive, attempt })
  const { error } = polled
  const needsKey = error instanceof ApiError && error.status === 401
  const summary = needsKey ? undefined : polled.reply?.summary
  const subject = subjectOf(route)
  const main = useRef<HTMLElement>(null)
  const shown = useRef(subject)

  useEffect(() => {
    const { name, title } = route.query
    document.title = `${escapeControls(name ?? title ?? (route.view === 'calls' ? 'Calls' : 'Services'))} · czmq`
    if (shown.current === subject) return
    // Move the focus to the top of the new view, as a page load would
    shown.current = subject
    main.current?.focus({ preventScroll: true })
    scrollTo(0, 0)
  }, [subject])

  return (
    <>
      <Header route={route} summary={summary} isLive={isLive} isOffline={error !== null} setLive={setLive} />
      <main ref={main} tabIndex={-1}>
        {error && !needsKey && (
          <Notice>
            {error instanceof ApiError
              ? 'This page cannot be updated.'
              : 'The gateway does not respond, so this page is out of date.'}{' '}
            <Text>{error.message}</Text>
          </Notice>
        )}
        {!error && summary?.hasNameserver === false && (
          <Notice>All nameservers are unreachable or reject the gateway, so instances may be missing.</Notice>
        )}
        {needsKey ? (
          <KeyForm refusal={error} entered={() => setAttempt(attempt + 1)} />
        ) : (
          <View key={subject} route={route} polled={polled} />
        )}
      </main>
    </>
  )
}

function View({ route, polled }: { route: Route; polled: PollResult }): VNode | null {
  const [thrown] = useErrorBoundary() as [unknown, unknown]
  if (thrown)
    return (
      <Notice>
        This view cannot be shown. <Text>{toError(thrown).message}</Text>
      </Notice>
    )
  const { view, query } = route
  if (polled.reply === null || polled.subject !== subjectOf(route))
    return polled.error ? null : <p class="empty">Loading…</p>
  // The cast is safe, because the subject of the reply matches the route
  const replyOf = <Name extends keyof Views>(_: Name): Reply<Name> => polled.reply as Reply<Name>
  if (view === 'calls') return <Calls query={query} />
  if (view === 'instance') return <InstancePage name={query.name ?? ''} instance={replyOf('instance').view} />
  if (view === 'table') return <TablePage query={query} table={replyOf('table').view} />
  return <Overview query={query} reply={replyOf('instances')} />
}
