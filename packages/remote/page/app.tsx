import type { VNode } from 'preact'
import { useEffect, useErrorBoundary } from 'preact/hooks'
import type { Reply, Views } from '../src/http/dashboard/views.ts'
import { toError } from './api.ts'
import { Calls } from './calls/calls.tsx'
import { Header } from './components/header.tsx'
import { Notice, Text } from './components/text.tsx'
import { type Feed, useFeed } from './feed.ts'
import { escapeControls } from './format.ts'
import { usePlaces } from './places.ts'
import { needsKey } from './polling.ts'
import { type Route, subjectOf, useRoute } from './route.ts'
import { InstancePage } from './views/instance.tsx'
import { KeyForm } from './views/key-form.tsx'
import { Overview } from './views/overview.tsx'
import { TablePage } from './views/table.tsx'

export function App(): VNode {
  const route = useRoute()
  const feed = useFeed(route)
  const { error, summary } = feed
  const subject = subjectOf(route)
  usePlaces(route, { isLoaded: feed.reply !== null })

  useEffect(() => {
    const { name, title } = route.query
    document.title = `${escapeControls(name ?? title ?? (route.view === 'calls' ? 'Calls' : 'Services'))} · czmq`
  }, [subject])

  return (
    <>
      <Header route={route} feed={feed} />
      <main tabIndex={-1} data-freshness={feed.freshness}>
        {!error && summary?.hasNameserver === false && (
          <Notice>All nameservers are unreachable or reject the gateway, so instances may be missing.</Notice>
        )}
        {needsKey(error) ? (
          <KeyForm refusal={error} entered={feed.retry} />
        ) : (
          <View key={subject} route={route} feed={feed} />
        )}
      </main>
    </>
  )
}

function View({ route, feed }: { route: Route; feed: Feed }): VNode | null {
  const [thrown] = useErrorBoundary() as [unknown, unknown]
  if (thrown)
    return (
      <Notice>
        This view cannot be shown. <Text>{toError(thrown).message}</Text>
      </Notice>
    )
  const { view, query } = route
  if (feed.reply === null)
    return (
      <p class="empty">{feed.error || feed.isHeld ? 'This view cannot be loaded at present.' : 'Loading…'}</p>
    )
  // The cast is safe, because the subject of the reply matches the route
  const replyOf = <Name extends keyof Views>(_: Name): Reply<Name> => feed.reply as Reply<Name>
  if (view === 'calls') return <Calls query={query} downCallees={replyOf('callees').view} />
  if (view === 'instance') return <InstancePage name={query.name ?? ''} instance={replyOf('instance').view} />
  if (view === 'table') return <TablePage query={query} table={replyOf('table').view} />
  return <Overview query={query} reply={replyOf('instances')} />
}
