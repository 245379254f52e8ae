// A host and its engines, as the dashboard of @czmq/remote shows them.

import type { Table } from '@czmq/remote'
import type { HostedEngine, HostStatus } from './service-api.ts'

export function tablesOf({ languages, processors, memory, engines }: HostStatus): Table[] {
  const sum = (of: (engine: HostedEngine) => number): number =>
    engines.reduce((all, each) => all + of(each), 0)
  const host = {
    languages,
    processors,
    engines: engines.length,
    busy: sum(({ waiting }) => Number(waiting > 0)),
    'open tasks': sum(({ waiting }) => waiting),
    'tasks done': sum(({ done }) => done),
    // 0 stands for a size that is not known
    'memory of engines': sum((each) => each.memory) || null,
    'memory of host': memory,
  }
  return [
    { title: 'Hosts', rows: [host], units: { 'memory of engines': 'bytes', 'memory of host': 'bytes' } },
    { title: 'Engines', rows: engines.map(rowOf), units: { memory: 'bytes' } },
  ]
}

function rowOf({
  language,
  version,
  pid,
  session,
  waiting,
  done,
  memory,
}: HostedEngine): Table['rows'][number] {
  return {
    language: `${language} ${version}`,
    state: waiting > 0 ? 'busy' : 'idle',
    session,
    process: pid,
    'open tasks': waiting,
    'tasks done': done,
    memory: memory || null,
  }
}
