import type { VNode } from 'preact'
import type { NameserverRow } from '../../src/http/dashboard/views.ts'
import { Note, StateBadge, Text } from '../components/text.tsx'
import { formatCount, formatDuration, NONE } from '../format.ts'

export function Nameservers({ rows }: { rows: readonly NameserverRow[] }): VNode | null {
  if (rows.length === 0) return null
  return (
    <section class="card">
      <table class="figures nameservers">
        <thead>
          <tr>
            <th>State</th>
            <th>Nameserver</th>
            <th class="number">Peers</th>
            <th class="number">Up for</th>
          </tr>
        </thead>
        <tbody>
          {rows.map(({ address, state, note, down, uptime, peers }) => (
            <tr key={address} class={state}>
              <td class="state">
                <StateBadge state={state} />
              </td>
              <th scope="row" data-label="Nameserver">
                <Text>{address}</Text>
                <Note note={note} down={down} look="note" />
              </th>
              <td class="number" data-label="Peers">
                {peers?.total ? `${formatCount(peers.connected)} of ${formatCount(peers.total)}` : NONE}
              </td>
              <td class="number" data-label="Up for">
                {uptime === null ? NONE : formatDuration(Math.max(1, Math.round(uptime)))}
              </td>
            </tr>
          ))}
        </tbody>
      </table>
    </section>
  )
}
