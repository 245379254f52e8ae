// Builds the tables that the @czmq/remote dashboard shows for a host and its engines.

import type { Table } from '@czmq/remote'
import type { HostedEngine, HostStatus } from './service-api.ts'

export function buildTables({ languages, processors, memory, engines, tasks }: HostStatus): Table[] {
  const sum = (of: (engine: HostedEngine) => number): number =>
    engines.reduce((all, each) => all + of(each), 0)
  const host = {
    languages,
    processors,
    engines: engines.length,
    busy: sum(({ waiting }) => Number(waiting > 0)),
    'open tasks': sum(({ waiting }) => waiting),
    'tasks done': tasks.done,
    'tasks failed': tasks.failed,
    // 0 means that the size is unknown
    'memory of engines': sum((each) => each.memory) || null,
    'memory of host': memory,
  }

  return [
    { title: 'Hosts', rows: [host], units: { 'memory of engines': 'bytes', 'memory of host': 'bytes' } },
    {
      title: 'Engines',
      rows: engines.map(buildEngineRow),
      units: { 'running for': 'seconds', memory: 'bytes' },
    },
  ]
}

function buildEngineRow(engine: HostedEngine): Table['rows'][number] {
  const { language, version, pid, session, waiting, running, done, failed, cpu, memory } = engine
  return {
    language: `${language} ${version}`,
    state: waiting > 0 ? 'busy' : 'idle',
    function: [...new Set(running.map(({ name }) => name))],
    'running for': running[0]?.seconds ?? null,
    'CPU %': cpu === null ? null : Math.round(100 * cpu),
    session,
    process: pid,
    'open tasks': waiting,
    'tasks done': done,
    'tasks failed': failed,
    memory: memory || null,
  }
}
