// The tables of messages per second in one direction.

import {
  type Contestants,
  cContestants,
  cProgram,
  czmqWith,
  fallbackContestants,
  libraryContestants,
  nodeProgram,
  pythonContestants,
  withBase,
} from './contestants.ts'
import { type Flow, flowStarters, type Role, SIZES } from './flows.ts'
import { compareRates, mapValues, type Results } from './method/compare.ts'
import { compareCosts } from './method/costs.ts'
import { createRunner, start } from './method/programs.ts'
import { selectRows } from './method/settings.ts'
import { listContestants, tabulate } from './method/tables.ts'

const LAYOUT = { title: 'messages per second, tcp', own: 'czmq', peers: ['C', 'zeromq.js'] }
const LIST_LAYOUT = { columns: { rate: 'messages/s', cpu: 'CPU µs, both ends' }, peers: LAYOUT.peers }
const ROLES: Record<string, Role> = { 'receives 32 B': 'receives', 'sends 32 B': 'sends' }
const SUBSCRIBER_COUNT = 10
/** For messages of at least this size, the tables also include receivers that reuse one buffer. */
const LARGE_MESSAGE_BYTES = 2 ** 16
const ALL_FLOWS: Record<string, Flow> = {
  ...Object.fromEntries(
    Object.entries(SIZES).flatMap(([size, flow]): [string, Flow][] => [
      [`${size}, tcp`, flow],
      [`${size}, ipc`, { ...flow, endpoint: 'ipc://*' }],
    ]),
  ),
  'three frames of 32 B': { size: 32, parts: 3 },
}

function compareFlows(all: Contestants, role: Role, flow: Flow): Promise<Results> {
  return compareRates(flowStarters(all, role, flow), flow)
}

/** Measures throughput with the same contestant as sender and receiver, in two processes. */
export function measureBothEnds(): Promise<string> {
  const all = { C: cProgram('throughput', 'zmq'), ...libraryContestants() }
  return tabulate<Flow>(LAYOUT, SIZES, (flow) => compareFlows(all, 'both', flow))
}

/** Measures sending large messages. If a library does not copy, its caller needs a new buffer for new data. */
export function measureLargeMessages(): Promise<string> {
  const all = libraryContestants()
  const withVariables = (variables: Record<string, string>): Contestants =>
    mapValues(all, (each) => ({ ...each, env: { ...each.env, ...variables } }))
  const rows = {
    '1 MiB, the same buffer': all,
    '1 MiB, a new buffer each time': withVariables({ FRESH_BUFFERS: '1' }),
    '1 MiB, a new buffer that czmq releases': withVariables({ FRESH_BUFFERS: '1', RELEASE_BUFFERS: '1' }),
  }
  return tabulate(LAYOUT, rows, (senders) => compareFlows(senders, 'sends', SIZES['1 MiB']))
}

function allContestants(role: Role, { size }: Flow): Contestants {
  const namespaces = nodeProgram('namespaces.ts', 'zframe')
  return {
    ...cContestants(cProgram('throughput', 'zmq')),
    'C, CZMQ': cProgram('throughput', 'zframe'),
    ...libraryContestants(),
    ...fallbackContestants(),
    'czmq namespaces': namespaces,
    ...withBase('base namespaces', namespaces),
    ...pythonContestants(),
    ...(role === 'receives' &&
      size >= LARGE_MESSAGE_BYTES && {
        'czmq, `receiveInto`': czmqWith({ RECEIVE_INTO: '1' }),
        'czmq namespaces, `zframe.dataInto`': { ...namespaces, env: { RECEIVE_INTO: '1' } },
      }),
  }
}

/** Measures all contestants with C at the other end, and returns a table for each size and transport. */
export async function measureOneEnd(role: Role): Promise<string> {
  const tables: string[] = []
  for (const [title, flow] of selectRows(ALL_FLOWS)) {
    const results = await compareFlows(allContestants(role, flow), role, flow)
    tables.push(listContestants({ ...LIST_LAYOUT, title: `${role} ${title}` }, results))
  }
  return tables.join('\n\n')
}

/** Measures the resource usage per message, with C at the other end. */
export async function measureMessageCosts(): Promise<string> {
  const tables: string[] = []
  for (const [title, flow] of selectRows(ALL_FLOWS))
    for (const role of Object.values(ROLES))
      tables.push(
        await compareCosts(`${role} ${title}`, flowStarters(allContestants(role, flow), role, flow), flow),
      )
  return tables.join('\n\n')
}

/** Measures the `v5-compat` modules of czmq and zeromq.js. */
export function measureV5(): Promise<string> {
  const all = { czmq: nodeProgram('v5.ts', 'czmq'), 'zeromq.js': nodeProgram('v5.ts', 'zeromq') }
  return tabulate(LAYOUT, ROLES, (role) => compareFlows(all, role, SIZES['32 B']))
}

/** Measures `zstr` in C, in the namespaces and as raw functions. */
export function measureStrings(): Promise<string> {
  const all = {
    C: cProgram('throughput', 'zstr'),
    czmq: nodeProgram('namespaces.ts', 'zstr'),
    'czmq, raw functions': nodeProgram('namespaces.ts', 'raw'),
    ...withBase('base', nodeProgram('namespaces.ts', 'zstr')),
    ...withBase('base, raw functions', nodeProgram('namespaces.ts', 'raw')),
  }
  return tabulate(LAYOUT, ROLES, (role) => compareFlows(all, role, SIZES['32 B']))
}

/** Measures publishing to subscribers in one C process, until the last subscriber has received everything. */
export async function measureFanOut(): Promise<string> {
  const all = { ...cContestants(cProgram('publish')), ...libraryContestants(), ...pythonContestants() }
  const starters = mapValues(all, (program) => async () => {
    const publisher = start(program, 'publish', 32, SUBSCRIBER_COUNT)
    return createRunner([
      publisher,
      start(cProgram('publish'), 'subscribe', SUBSCRIBER_COUNT, await publisher.line()),
    ])
  })
  return listContestants(
    { ...LIST_LAYOUT, title: `32 B to ${SUBSCRIBER_COUNT} subscribers` },
    await compareRates(starters),
  )
}
