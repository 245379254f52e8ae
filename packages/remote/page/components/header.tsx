import type { ComponentChildren, VNode } from 'preact'
import { ApiError } from '../api.ts'
import type { Feed, Freshness } from '../feed.ts'
import { formatCount, formatTime } from '../format.ts'
import { lastHrefOf } from '../places.ts'
import { needsKey } from '../polling.ts'
import { hrefOf, type Route, subjectOf } from '../route.ts'
import { Notice, Text } from './text.tsx'

const BADGES: Record<Freshness, [look: string, label: string]> = {
  live: ['up', 'Live'],
  paused: ['gone', 'Paused'],
  late: ['warning', 'Waiting'],
  offline: ['down', 'Offline'],
}

/** The tabs, and whether the page is current. It stays in view while the page scrolls. */
export function Header({ route, feed }: { route: Route; feed: Feed }): VNode {
  const { error, isBehind, isHeld, reply } = feed
  return (
    <header>
      <Bar route={route} feed={feed} />
      {error && !needsKey(error) && (
        <Notice>
          {error instanceof ApiError ? (
            <>
              This page cannot be updated. <Text>{error.message}</Text>
            </>
          ) : (
            'The gateway does not respond, so this page is out of date.'
          )}
          {isBehind && ' Your last choice, such as a filter, applies once the page is updated.'}
        </Notice>
      )}
      {isHeld && (isBehind || reply === null) && (
        <Notice>
          The gateway did not respond at Pause, so only the rows shown then are kept. Resume to see others.
        </Notice>
      )}
    </header>
  )
}

function Bar({ route, feed }: { route: Route; feed: Feed }): VNode {
  const { view, query } = route
  const { summary, freshness, updatedAt, isPaused, togglePause } = feed
  const [look, label] = BADGES[freshness]
  const tabHref = (target: Route): string =>
    subjectOf(target) === subjectOf(route) ? hrefOf(view, query) : lastHrefOf(target)
  return (
    <div class="top">
      <span class="brand">czmq</span>
      {summary && (
        <>
          <nav aria-label="Views">
            <Tab
              href={tabHref({ view: 'overview', query: {} })}
              isCurrent={view === 'overview' || view === 'instance'}
              problems={summary.instanceProblems + summary.nameserverProblems}
            >
              Overview
            </Tab>
            {summary.tables.map(({ title, problems }) => (
              <Tab
                key={title}
                href={tabHref({ view: 'table', query: { title } })}
                isCurrent={query.title === title}
                problems={problems}
              >
                <Text>{title}</Text>
              </Tab>
            ))}
            <Tab href={tabHref({ view: 'calls', query: {} })} isCurrent={view === 'calls'} problems={0}>
              Calls
            </Tab>
          </nav>
          <div class="live">
            {freshness !== 'live' && updatedAt !== null && (
              <span class="muted">As of {formatTime(updatedAt)}</span>
            )}
            <span class={`badge ${look}`}>{label}</span>
            <button type="button" onClick={togglePause}>
              {isPaused ? 'Resume' : 'Pause'}
            </button>
          </div>
        </>
      )}
    </div>
  )
}

interface TabProps {
  href: string
  isCurrent: boolean
  problems: number
  children: ComponentChildren
}

function Tab({ href, isCurrent, problems, children }: TabProps): VNode {
  return (
    <a href={href} aria-current={isCurrent ? 'page' : undefined}>
      {children}
      {problems > 0 && (
        <span class="count">
          {formatCount(problems)}
          <span class="hidden"> with problems</span>
        </span>
      )}
    </a>
  )
}
