import { Fragment, type VNode } from 'preact'
import {
  type Group,
  type InstanceRow,
  MEASURES,
  type Reply,
  type Summary,
} from '../../src/http/dashboard/views.ts'
import { FigureCells, HEADINGS, spanHeading, spanOf, Tile } from '../components/figures.tsx'
import { Filter, Pager } from '../components/lists.tsx'
import { InstanceLink, MetricsHint, Note, StateBadge, Tags, Text, titleOf } from '../components/text.tsx'
import { formatCount, formatPercent, formatPlural, formatRate, formatSpan } from '../format.ts'
import { changeQuery, type Query } from '../route.ts'
import { Nameservers } from './nameservers.tsx'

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
      <button type="button" onClick={() => sortBy(by)}>
        {label}
      </button>
    </th>
  )
  return (
    <>
      <div class="title">
        <h1>Overview</h1>
        <label class="switch">
          <input
            type="checkbox"
            name="group"
            checked={query.group === 'interface'}
            onChange={({ currentTarget }) =>
              changeQuery({ group: currentTarget.checked ? 'interface' : '', offset: '' })
            }
          />
          Group by interface
        </label>
        <label class="switch sort">
          Sort by
          <select name="sort" value={sort} onChange={({ currentTarget }) => sortBy(currentTarget.value)}>
            <option value="">State</option>
            {MEASURES.map((each) => (
              <option key={each} value={each}>
                {HEADINGS[each]}
              </option>
            ))}
          </select>
        </label>
        <Filter value={query.filter} label="Filter by name, address, tag or state" />
      </div>
      <Totals summary={summary} />
      {summary.nameserverProblems > 0 && <Nameservers rows={view.nameservers} />}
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
              {view.rows.map(({ group, ...row }, index) => (
                <Fragment key={`${group?.interface} ${row.name}`}>
                  {group && group.interface !== view.rows[index - 1]?.group?.interface && (
                    <GroupRow group={group} />
                  )}
                  <Row row={row} span={span} />
                </Fragment>
              ))}
            </tbody>
          </table>
        )}
        <Pager slice={view} />
      </div>
      {summary.nameserverProblems === 0 && <Nameservers rows={view.nameservers} />}
    </>
  )
}

function sortBy(measure: string): void {
  changeQuery({ sort: measure, offset: '' })
}

function emptyText({ filter }: Query, { hasNameserver }: Summary): string {
  if (filter) return 'No instance matches the filter.'
  return hasNameserver
    ? 'No instance is registered. Start a daemon with the option nameserver.'
    : 'No instance is known.'
}

function Totals({ summary }: { summary: Summary }): VNode {
  const { states, missed, nameserverProblems, rate: calls, failures, inFlight } = summary
  const { gone, up, ...others } = states
  const total = Object.values(states).reduce((sum, each) => sum + each, 0) - gone + missed
  const notUp = Object.entries(others)
    .filter(([, amount]) => amount > 0)
    .map(([state, amount]) => `${formatCount(amount)}\u00a0${state}`)
  if (nameserverProblems > 0) notUp.push(`${formatPlural(nameserverProblems, 'nameserver')} with problems`)
  if (missed === 0 && notUp.length === 0) notUp.push('no problems')
  if (gone > 0) notUp.push(`${formatCount(gone)}\u00a0gone`)
  return (
    <dl class="tiles">
      <Tile label="Healthy instances" value={`${formatCount(up)} of ${formatCount(total)}`}>
        {notUp.join(', ')}
      </Tile>
      <Tile label="Calls a second" value={formatRate(calls)}>
        on all instances
      </Tile>
      <Tile label="Calls in flight" value={formatCount(inFlight)}>
        on all instances
      </Tile>
      <Tile label="Errors" value={formatPercent(calls > 0 ? failures / calls : null)} isBad={failures > 0}>
        {formatRate(failures)} a second
      </Tile>
    </dl>
  )
}

function GroupRow({ group }: { group: Group }): VNode {
  return (
    <tr class="group">
      <th colSpan={8} scope="rowgroup">
        <strong>
          <Text>{group.interface}</Text>
        </strong>{' '}
        <span class={group.healthy < Math.max(1, group.instances) ? 'bad' : 'muted'}>
          {formatCount(group.healthy)} of {formatCount(group.instances)} healthy
        </span>
      </th>
    </tr>
  )
}

function Row({ row, span }: { row: InstanceRow; span: number }): VNode {
  const {
    name,
    addresses,
    tags,
    state,
    note,
    down,
    cause,
    restartNote,
    uptime,
    hasMetrics,
    figures,
    history,
  } = row
  const title = titleOf(row)
  return (
    <tr class={state === 'gone' && row.isProblem ? 'warning' : state}>
      <td class="state">
        <StateBadge state={state} />
      </td>
      <th scope="row">
        <InstanceLink name={name} title={title} />
        <div class="address">
          <Text>{[...addresses, ...(title === name ? [] : [name])].join(', ')}</Text>
          {uptime !== null && <span class="uptime"> · up for {formatSpan(uptime)}</span>}
        </div>
        <Note note={note} down={down} cause={cause} look="note" />
        <Note note={restartNote} down={null} look="note restart" />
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
