import type { VNode } from 'preact'
import type { TableView } from '../../src/http/dashboard/views.ts'
import { Filter, Pager } from '../components/lists.tsx'
import { OfferedTable } from '../components/offered-table.tsx'
import { Text } from '../components/text.tsx'
import type { Query } from '../route.ts'

export function TablePage({ query, table }: { query: Query; table: TableView | null }): VNode {
  return (
    <>
      <div class="title">
        <h1>
          <Text>{query.title ?? 'Table'}</Text>
        </h1>
        <Filter value={query.filter} label="Filter rows" />
      </div>
      <div class="card">
        {table ? (
          <OfferedTable table={table} showsInstance filter={query.filter} />
        ) : (
          <p class="empty">No instance offers this table at present.</p>
        )}
        {table && <Pager slice={table} />}
      </div>
    </>
  )
}
