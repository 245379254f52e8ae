import type { ComponentChildren, VNode } from 'preact'
import type { Cell, Column, TableView } from '../../src/http/dashboard/views.ts'
import { escapeControls, formatCell, NONE } from '../format.ts'
import { Scrollable } from './lists.tsx'
import { InstanceLink, Text } from './text.tsx'

interface OfferedTableProps {
  table: TableView
  showsInstance: boolean
  filter?: string | undefined
}

/** A table that services offer about themselves. */
export function OfferedTable({ table, showsInstance, filter }: OfferedTableProps): VNode {
  const { title, columns, rows, missing } = table
  const hasProblems = rows.some(({ problem }) => problem !== null)
  const classNames = columns.map((_, index) =>
    rows.some(({ cells }) => typeof cells[index] === 'number') ? 'number' : '',
  )
  return (
    <>
      {missing.map(({ instance, reason, isProblem }) => (
        <p
          key={instance}
          class={isProblem ? 'notice' : 'notice checking'}
          role={isProblem ? 'alert' : 'status'}
        >
          The rows of <InstanceLink name={instance} /> are missing. <Text>{reason}</Text>
        </p>
      ))}
      {rows.length === 0 ? (
        <p class="empty">
          {filter ? 'No row matches the filter.' : missing.length > 0 ? 'No other rows.' : 'No rows.'}
        </p>
      ) : (
        <Scrollable label={`Table ${escapeControls(title)}`}>
          <table class="offered stacked">
            <thead>
              <tr>
                {showsInstance && <th>Instance</th>}
                {columns.map(({ name }, index) => (
                  <th key={name} class={classNames[index]}>
                    <Text>{headingOf(name)}</Text>
                  </th>
                ))}
                {hasProblems && <th>Problem</th>}
              </tr>
            </thead>
            <tbody>
              {rows.map(({ instance, cells, problem }, at) => (
                <tr key={at} class={problem === null ? '' : 'warning'}>
                  {showsInstance && (
                    <td class="instance">
                      <InstanceLink name={instance} />
                    </td>
                  )}
                  {columns.map((column, index) => (
                    <td
                      key={column.name}
                      class={classNames[index]}
                      data-label={escapeControls(headingOf(column.name))}
                    >
                      {renderCell(cells[index] ?? null, column)}
                    </td>
                  ))}
                  {hasProblems && <td class="problem">{problem !== null && <Text>{problem}</Text>}</td>}
                </tr>
              ))}
            </tbody>
          </table>
        </Scrollable>
      )}
    </>
  )
}

/** Begins a column's name with a capital, like the page's own headings. A name such as `iOS` stays as it is. */
function headingOf(name: string): string {
  return name.replace(/^\p{Ll}(?!\p{Lu})/u, (letter) => letter.toUpperCase())
}

function renderCell(cell: Cell, { unit }: Column): ComponentChildren {
  if (cell === null || cell === '' || (Array.isArray(cell) && cell.length === 0))
    return <span class="muted">{NONE}</span>
  if (!Array.isArray(cell)) return <Text>{formatCell(cell, unit)}</Text>
  return (
    <span class="tags">
      {cell.map(([name, text]) => (
        <span class="tag" key={name}>
          <span class="muted">
            <Text>{name}</Text>
          </span>{' '}
          <Text>{text}</Text>
        </span>
      ))}
    </span>
  )
}
