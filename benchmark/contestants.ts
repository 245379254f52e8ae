import { execFileSync } from 'node:child_process'
import { resolve } from 'node:path'
import { cProgram, nodeProgram, type Program, pythonProgram, withArguments } from './measure.ts'
import { DEFAULT_LIBRARY_ENV, nativeFile } from './native-package.ts'

/** Programs that do the same work, by name. */
export type Contestants = Record<string, Program>

/** The baseline that all other contestants are compared with. */
export const C_NAME = 'C, libzmq'

/** The command-line options that select contestants. */
export interface Selection {
  /** The path of another built checkout of czmq, which takes part as "base". */
  base?: string | undefined
  /** Excludes contestants whose names contain one of these strings. */
  without?: string[] | undefined
}

let selection: Selection = {}

/** Sets the selection for all later benchmarks. */
export function select(wanted: Selection): void {
  selection = wanted
}

/** Returns the entry file of the base checkout, if one was selected. */
export function baseEntry(): string | undefined {
  return selection.base && resolve(selection.base, 'dist/index.js')
}

function filterSelected(all: Contestants): Contestants {
  const isWanted = (name: string) => !selection.without?.some((each) => name.includes(each))
  return Object.fromEntries(Object.entries(all).filter(([name]) => isWanted(name)))
}

/** Returns the asynchronous sockets of czmq, with each event loop backend, and of zeromq.js. */
export function asyncSocketContestants(): Contestants {
  const sockets = nodeProgram('sockets.ts')
  const czmq = withArguments(sockets, 'czmq')
  const base = baseEntry()
  return filterSelected({
    'czmq sockets, addon': { ...czmq, env: { CZMQ_EVENT_LOOP: 'addon' } },
    'czmq sockets, poll(2)': { ...czmq, env: { CZMQ_EVENT_LOOP: 'poll' } },
    ...(process.env.CZMQ_LIBRARY && {
      "czmq sockets, system's library": { ...czmq, env: DEFAULT_LIBRARY_ENV },
    }),
    'zeromq.js': withArguments(sockets, 'zeromq'),
    ...(base && { base: { ...withArguments(sockets, base), env: DEFAULT_LIBRARY_ENV } }),
  })
}

/** Returns the same program with the namespaces of the base checkout, if one was selected. */
export function withBase(name: string, program: Program): Contestants {
  const base = baseEntry()
  return base ? { [name]: { ...program, env: { ...DEFAULT_LIBRARY_ENV, CZMQ_ENTRY: base } } } : {}
}

/** Returns the `v5-compat` modules of czmq and zeromq.js 6. */
export function v5Contestants(): Contestants {
  const program = nodeProgram('v5.ts')
  return filterSelected({
    'czmq/v5-compat': withArguments(program, 'czmq'),
    'zeromq/v5-compat': withArguments(program, 'zeromq'),
  })
}

/**
 * Returns a C program with the system's libzmq and with the patched one. This separates the gain from the
 * patches from the cost of JavaScript.
 */
function cVariants(program: Program): Contestants {
  const patched = nativeFile && {
    "C, native package's library": { ...program, env: { LD_PRELOAD: nativeFile } },
  }
  return filterSelected({ [C_NAME]: program, ...patched })
}

/** Returns the C peer for the throughput benchmarks. */
export function cThroughputPeer(): Program {
  return withArguments(cProgram('throughput'), 'zmq')
}

/** Returns all contestants that can stream messages between two processes. */
export function throughputContestants(): Contestants {
  const namespaces = withArguments(nodeProgram('namespaces.ts'), 'zframe')
  return filterSelected({
    ...cVariants(cThroughputPeer()),
    'C, CZMQ': withArguments(cProgram('throughput'), 'zframe'),
    ...asyncSocketContestants(),
    'czmq namespaces': namespaces,
    ...withBase('base namespaces', namespaces),
    ...pythonContestants('peer.py'),
  })
}

/** Returns the C program `cName`, the asynchronous sockets and pyzmq. */
export function socketContestants(cName: string): Contestants {
  return { ...cVariants(cProgram(cName)), ...asyncSocketContestants(), ...pythonContestants('peer.py') }
}

/** Returns czmq's sockets with busy-waiting enabled. */
export function spinningContestants(): Contestants {
  const czmq = withArguments(nodeProgram('sockets.ts'), 'czmq')
  return filterSelected({
    'czmq sockets, `spin: 200`': { ...czmq, env: { SPIN: '200' } },
    ...(process.env.CZMQ_LIBRARY && {
      "czmq sockets, `spin: 200`, system's library": {
        ...czmq,
        env: { ...DEFAULT_LIBRARY_ENV, SPIN: '200' },
      },
    }),
  })
}

/** Returns receivers that reuse one buffer instead of allocating memory for each message. */
export function largeReceivers(): Contestants {
  const czmq = withArguments(nodeProgram('sockets.ts'), 'czmq')
  const zframe = withArguments(nodeProgram('namespaces.ts'), 'zframe')
  return filterSelected({
    'czmq sockets, `receiveInto`': { ...czmq, env: { RECEIVE_INTO: '1' } },
    'czmq namespaces, `zframe.dataInto`': { ...zframe, env: { RECEIVE_INTO: '1' } },
  })
}

/**
 * Returns senders that allocate a buffer for each message. A program whose data changes must do so if its
 * library does not copy.
 */
export function largeSenders(): Contestants {
  const fresh = (name: string) => ({
    ...withArguments(nodeProgram('sockets.ts'), name),
    env: { FRESH_BUFFERS: '1' },
  })
  return filterSelected({
    'czmq sockets, new buffers': fresh('czmq'),
    'zeromq.js, new buffers': fresh('zeromq'),
  })
}

/** The python3 in PATH, then the system's, which has the distribution's packages. */
const PYTHONS = ['python3', '/usr/bin/python3']
let pythonCommand: string | null | undefined

/** Returns pyzmq running `peers/<name>`, if pyzmq is installed. */
export function pythonContestants(name: string): Contestants {
  if (pythonCommand === undefined)
    pythonCommand = PYTHONS.find((each) => canRun(each, ['-c', 'import zmq'])) ?? null
  return pythonCommand ? filterSelected({ pyzmq: pythonProgram(pythonCommand, name) }) : {}
}

/** Returns whether a command exits successfully. */
export function canRun(command: string, args: string[]): boolean {
  try {
    execFileSync(command, args, { stdio: 'ignore' })
    return true
  } catch {
    return false
  }
}
