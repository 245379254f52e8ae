import type { ComponentChildren, VNode } from 'preact'
import { PROBLEM_STATES, type Summary } from '../../src/http/dashboard/views.ts'
import { formatCount } from '../format.ts'
import { hrefOf, type Route } from '../route.ts'
import { Text } from './text.tsx'

interface HeaderProps {
  route: Route
  /** Undefined until the gateway has accepted a request. */
  summary: Summary | undefined
  isLive: boolean
  isOffline: boolean
  setLive(isLive: boolean): void
}

export function Header({ route: { view, query }, summary, isLive, isOffline, setLive }: HeaderProps): VNode {
  const [look, status] = isOffline ? ['down', 'Offline'] : isLive ? ['up', 'Live'] : ['gone', 'Paused']
  return (
    <header class="top">
      <span class="brand">czmq</span>
      {summary && (
        <>
          <nav aria-label="Views">
            <Tab
              href={hrefOf('overview')}
              isCurrent={view === 'overview' || view === 'instance'}
              problems={PROBLEM_STATES.reduce(
                (sum, each) => sum + summary.states[each],
                summary.nameserverProblems,
              )}
            >
              Overview
            </Tab>
            {summary.tables.map(({ title, problems }) => (
              <Tab
                key={title}
                href={hrefOf('table', { title })}
                isCurrent={query.title === title}
                problems={problems}
              >
                <Text>{title}</Text>
              </Tab>
            ))}
            <Tab href={hrefOf('calls')} isCurrent={view === 'calls'} problems={0}>
              Calls
            </Tab>
          </nav>
          <div class="live">
            <span class={`badge ${look}`}>{status}</span>
            <button type="button" onClick={() => setLive(!isLive)}>
              {isLive ? 'Pause' : 'Resume'}
            </button>
          </div>
        </>
      )}
    </header>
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
