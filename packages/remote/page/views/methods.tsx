import type { VNode } from 'preact'
import { type InstanceView, MEASURES, type MethodRow } from '../../src/http/dashboard/views.ts'
import { FigureCells, HEADINGS, spanHeading, spanOf } from '../components/figures.tsx'
import { Scrollable } from '../components/lists.tsx'
import { Text } from '../components/text.tsx'
import { formatCount, formatPercent } from '../format.ts'
import { hrefOf } from '../route.ts'

/** The labels of the metrics entries that several methods share. */
const SHARED_ENTRY_LABELS: Record<string, string> = {
  '(object)': 'Objects by reference',
  '(unknown)': 'Unknown methods',
}

const idOf = ({ interface: name, method }: MethodRow): string => `${name} ${method}`

export function Methods({ instance: { name, methods, figures } }: { instance: InstanceView }): VNode {
  const span = spanOf(methods)
  return (
    <section class="card">
      <h2>Methods</h2>
      {methods.length === 0 ? (
        <p class="empty">{figures ? 'No method has been called yet.' : 'There are no current metrics.'}</p>
      ) : (
        <table class="figures">
          <thead>
            <tr>
              <th>Method</th>
              <th class="number">Since start</th>
              {MEASURES.map((each) => (
                <th key={each} class="number">
                  {HEADINGS[each]}
                </th>
              ))}
              <th class="trend">{spanHeading(span)}</th>
            </tr>
          </thead>
          <tbody>
            {methods.map((row) => (
              <tr key={idOf(row)}>
                <th scope="row">
                  <MethodName row={row} instance={name} />
                </th>
                <td class="number state" data-label="Since start">
                  {formatCount(row.total)}
                </td>
                <FigureCells figures={row.figures} history={row.history} span={span} />
              </tr>
            ))}
          </tbody>
        </table>
      )}
    </section>
  )
}

function MethodName({ row, instance }: { row: MethodRow; instance: string }): VNode {
  if (row.method === '')
    return (
      <Text>
        {Object.hasOwn(SHARED_ENTRY_LABELS, row.interface)
          ? (SHARED_ENTRY_LABELS[row.interface] ?? '')
          : row.interface}
      </Text>
    )
  // Attribute names have the prefix `.` for a read and `=` for a write
  const method = row.method.replace(/^[.=]/, '')
  return (
    <>
      {row.isWork ? (
        <strong>
          <Text>{row.method}</Text>
        </strong>
      ) : (
        <a href={hrefOf('calls', { interface: row.interface, instance, method })}>
          <Text>{row.method.startsWith('=') ? `${method} =` : method}</Text>
        </a>
      )}
      <div class="address">
        <Text>{row.interface}</Text>
      </div>
    </>
  )
}

export function ErrorsByClass({ instance: { name, methods } }: { instance: InstanceView }): VNode | null {
  const errors = methods.flatMap((row) => row.errors.map((error) => ({ row, ...error })))
  if (errors.length === 0) return null
  errors.sort((one, other) => other.count - one.count)
  return (
    <section class="card">
      <h2>Errors by class and code, since it started</h2>
      <Scrollable label="Errors by class and code">
        <table class="errors stacked">
          <thead>
            <tr>
              <th>Method</th>
              <th>Error</th>
              <th class="number">Calls</th>
              <th class="number">Share</th>
            </tr>
          </thead>
          <tbody>
            {errors.map(({ row, code, name: className, count: failed }) => (
              <tr key={`${idOf(row)} ${className} ${code}`}>
                <th scope="row">
                  <MethodName row={row} instance={name} />
                </th>
                <td data-label="Error">
                  <Text>{className}</Text>{' '}
                  {code && (
                    <code>
                      <Text>{code}</Text>
                    </code>
                  )}
                </td>
                <td class="number" data-label="Calls">
                  {formatCount(failed)}
                </td>
                <td class="number" data-label="Share">
                  {formatPercent(failed / row.total)}
                </td>
              </tr>
            ))}
          </tbody>
        </table>
      </Scrollable>
    </section>
  )
}
