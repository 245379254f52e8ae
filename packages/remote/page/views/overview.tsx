import type { VNode } from 'preact'
import { type InstanceRow, MEASURES, type Reply, type Summary } from '../../src/http/dashboard/views.ts'
import { FigureCells, HEADINGS, spanHeading, spanOf, Tile } from '../components/figures.tsx'
import { Filter, Pager } from '../components/lists.tsx'
import { InstanceLink, MetricsHint, StateBadge, Tags, Text } from '../components/text.tsx'
import { count, percent, rate } from '../format.ts'
import { changeQuery, type Query } from '../route.ts'

export function Overview({
  query,
  reply: { summary, view },
}: {
  query: Query
  reply: Reply<'instances'>
}): VNode {
  const span = spanOf(view.rows)
  const sort = MEASURES.find((each) => each === query.sort) ?? ''
  const heading = (label: string, by: string): VNode => (
    <th key={by} class={by && 'number'} aria-sort={by === sort ? 'descending' : undefined}>
      <button type="button" onClick={() => changeQuery({ sort: by, offset: '' })}>
        {label}
      </button>
    </th>
  )
  return (
    <>
      <div class="title">
        <h1>Overview</h1>
        <Filter value={query.filter} label="Filter by name, address, tag or state" />
      </div>
      <Totals summary={summary} />
      <div class="card">
        {view.rows.length === 0 ? (
          <p class="empty">{emptyText(query, summary)}</p>
        ) : (
          <table class="figures">
            <thead>
              <tr>
                {heading('State', '')}
                <th>Instance</th>
                <th>Tags</th>
                {MEASURES.map((each) => heading(HEADINGS[each], each))}
                <th class="trend">{spanHeading(span)}</th>
              </tr>
            </thead>
            <tbody>
              {view.rows.map((row) => (
                <Row key={row.name} row={row} span={span} />
              ))}
            </tbody>
          </table>
        )}
        <Pager slice={view} />
      </div>
    </>
  )
}

function emptyText({ filter }: Query, { hasNameserver }: Summary): string {
  if (filter) return 'No instance matches the filter.'
  return hasNameserver
    ? 'No instance is registered. Start a daemon with the option nameserver.'
    : 'No instance is known.'
}

function Totals({ summary: { states, rate: calls, failures, inFlight } }: { summary: Summary }): VNode {
  const { gone, up, ...others } = states
  const total = Object.values(states).reduce((sum, each) => sum + each, 0) - gone
  const notUp = Object.entries(others).filter(([, amount]) => amount > 0)
  return (
    <dl class="tiles">
      <Tile label="Healthy instances" value={`${count(up)} of ${count(total)}`}>
        {notUp.map(([state, amount]) => `${count(amount)}\u00a0${state}`).join(', ') || 'no problems'}
      </Tile>
      <Tile label="Calls a second" value={rate(calls)}>
        on all instances
      </Tile>
      <Tile label="Calls in flight" value={count(inFlight)}>
        on all instances
      </Tile>
      <Tile label="Errors" value={percent(calls > 0 ? failures / calls : null)} isBad={failures > 0}>
        {rate(failures)} a second
      </Tile>
    </dl>
  )
}

function Row({ row, span }: { row: InstanceRow; span: number }): VNode {
  const { name, addresses, tags, state, note, hasMetrics, figures, history } = row
  return (
    <tr class={state}>
      <td class="state">
        <StateBadge state={state} />
      </td>
      <th scope="row">
        <InstanceLink name={name} />
        <div class="address">
          <Text>{addresses.join(', ')}</Text>
        </div>
        {note && (
          <div class="note">
            <Text>{note}</Text>
          </div>
        )}
      </th>
      <td class="labels">
        <Tags tags={tags} />
      </td>
      {hasMetrics ? (
        <FigureCells figures={figures} history={history} span={span} />
      ) : (
        <td colSpan={5} class="hint">
          <MetricsHint />
        </td>
      )}
    </tr>
  )
}
