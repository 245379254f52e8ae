import type { VNode } from 'preact'
import type { InstanceView } from '../../src/http/dashboard/views.ts'
import { Chart, type ChartKind } from '../components/chart.tsx'
import { describePeriod, namePeriod, RECENT_PERIOD, spanOf, Tile } from '../components/figures.tsx'
import { OfferedTable } from '../components/offered-table.tsx'
import { MetricsHint, Note, StateBadge, Tags, Text, titleOf } from '../components/text.tsx'
import {
  formatCount,
  formatDecimal,
  formatDuration,
  formatLatency,
  formatPercent,
  formatPlural,
  formatRate,
  formatSpan,
} from '../format.ts'
import { hrefOf } from '../route.ts'
import { ErrorsByClass, Methods } from './methods.tsx'

const CHARTS: readonly ChartKind[] = [
  {
    title: 'Calls a second',
    lines: [
      { label: 'All', index: 1, colour: '--accent' },
      { label: 'Failed', index: 2, colour: '--bad' },
    ],
    minAxisTop: 1,
    format: formatDecimal,
    describe: formatRate,
  },
  {
    title: '95th percentile',
    lines: [{ label: 'p95', index: 4, colour: '--accent' }],
    minAxisTop: 0.001,
    format: formatDuration,
    describe: formatLatency,
  },
  {
    title: 'Calls in flight',
    lines: [{ label: 'In flight', index: 3, colour: '--accent' }],
    minAxisTop: 4,
    format: formatDecimal,
    describe: formatCount,
  },
]

export function InstancePage({ name, instance }: { name: string; instance: InstanceView | null }): VNode {
  return (
    <>
      <div class="title">
        <h1>
          <Text>{instance ? titleOf(instance) : name}</Text>
        </h1>
        {instance && <StateBadge state={instance.state} />}
      </div>
      {instance ? (
        <Details instance={instance} />
      ) : (
        <p class="card empty">No instance of this name is registered.</p>
      )}
    </>
  )
}

function Details({ instance }: { instance: InstanceView }): VNode {
  const { name, state, note, down, cause, restartNote, hasMetrics, history, tables } = instance
  return (
    <>
      <Note note={note} down={down} cause={cause} look={`notice ${state}`} />
      <Note note={restartNote} down={null} look="notice warning" />
      <Registration instance={instance} />
      {tables.map((table) => (
        <section class="card" key={table.title}>
          <h2>
            <Text>{table.title}</Text>
          </h2>
          <OfferedTable table={table} showsInstance={false} />
          {table.total > table.limit && (
            <p class="pager">
              <a href={hrefOf('table', { title: table.title, filter: name })}>
                All {formatPlural(table.total, 'row')}
              </a>
            </p>
          )}
        </section>
      ))}
      {hasMetrics ? (
        <>
          <Totals instance={instance} />
          <div class="charts">
            {CHARTS.map((kind) => (
              <Chart key={kind.title} kind={kind} history={history} span={spanOf([instance])} />
            ))}
          </div>
          <ErrorsByClass instance={instance} />
          <Methods instance={instance} />
        </>
      ) : (
        <p class="card empty">
          <MetricsHint />
        </p>
      )}
    </>
  )
}

function Registration({
  instance: { name, isUnnamed, addresses, interfaces, tags, uptime },
}: {
  instance: InstanceView
}): VNode {
  return (
    <dl class="facts">
      {isUnnamed && (
        <div>
          <dt>Generated name</dt>
          <dd>
            <Text>{name}</Text>
          </dd>
        </div>
      )}
      <div>
        <dt>Address</dt>
        <dd>
          <Text>{addresses.join(', ')}</Text>
        </dd>
      </div>
      {uptime !== null && (
        <div>
          <dt>Up for</dt>
          <dd>{formatSpan(uptime)}</dd>
        </div>
      )}
      <div>
        <dt>Interfaces</dt>
        <dd class="tags">
          {interfaces.map((each) => (
            <a key={each} href={hrefOf('calls', { interface: each, instance: name })}>
              <Text>{each}</Text>
            </a>
          ))}
        </dd>
      </div>
      {tags.length > 0 && (
        <div>
          <dt>Tags</dt>
          <dd>
            <Tags tags={tags} />
          </dd>
        </div>
      )}
    </dl>
  )
}

function Totals({ instance: { figures } }: { instance: InstanceView }): VNode | null {
  if (figures === null) return null
  const period = describePeriod(figures)
  return (
    <dl class="tiles">
      <Tile label="Calls a second" value={formatRate(figures.rate)}>
        {RECENT_PERIOD}
      </Tile>
      <Tile label="Calls in flight" value={formatCount(figures.inFlight)} isBad={figures.overdue > 0}>
        {figures.overdue > 0
          ? `${formatCount(figures.overdue)} of them timed out`
          : 'begun, but not finished'}
      </Tile>
      <Tile label="Errors" value={formatPercent(figures.errors)} isBad={figures.failed > 0}>
        {formatCount(figures.failed)} of {formatCount(figures.calls)}, {period}
      </Tile>
      <Tile label="95th percentile" value={formatLatency(figures.p95)}>
        {figures.p95Period === figures.period ? period : namePeriod(figures.p95Period, figures)}
      </Tile>
    </dl>
  )
}
