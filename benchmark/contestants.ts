import { execFileSync } from 'node:child_process'
import { resolve } from 'node:path'
import { cProgram, nodeProgram, type Program, pythonProgram, withArguments } from './measure.ts'
import { DEFAULT_LIBRARY, nativeFile } from './native-package.ts'

/** What runs the same work, by name. */
export type Contestants = Record<string, Program>

/** What all others are compared with. */
export const C_NAME = 'C, libzmq'

/** Which contestants take part. */
export interface Selection {
  /** Another checkout of czmq, which is built; it takes part as "base". */
  base?: string | undefined
  /** Contestants whose names contain one of these are left out. */
  without?: string[] | undefined
}

let selection: Selection = {}

/** Applies to all later benchmarks. */
export function select(wanted: Selection): void {
  selection = wanted
}

/** The file that programs import of the other checkout. */
export function baseEntry(): string | undefined {
  return selection.base && resolve(selection.base, 'dist/index.js')
}

function selected(all: Contestants): Contestants {
  const isWanted = (name: string) => !selection.without?.some((each) => name.includes(each))
  return Object.fromEntries(Object.entries(all).filter(([name]) => isWanted(name)))
}

/** The asynchronous sockets of czmq, by both of its ways, and of zeromq.js. */
export function sockets(): Contestants {
  const sockets = nodeProgram('sockets.ts')
  const czmq = withArguments(sockets, 'czmq')
  const base = baseEntry()
  return selected({
    'czmq sockets, addon': { ...czmq, env: { CZMQ_EVENT_LOOP: 'addon' } },
    'czmq sockets, poll(2)': { ...czmq, env: { CZMQ_EVENT_LOOP: 'poll' } },
    ...(process.env.CZMQ_LIBRARY && { "czmq sockets, system's library": { ...czmq, env: DEFAULT_LIBRARY } }),
    'zeromq.js': withArguments(sockets, 'zeromq'),
    ...(base && { base: { ...withArguments(sockets, base), env: DEFAULT_LIBRARY } }),
  })
}

/** The same program with the namespaces of the other checkout, if there is one. */
export function withBase(name: string, program: Program): Contestants {
  const base = baseEntry()
  return base ? { [name]: { ...program, env: { ...DEFAULT_LIBRARY, CZMQ_ENTRY: base } } } : {}
}

/** The API of zeromq.js 5, as czmq and zeromq.js 6 offer it. */
export function version5(): Contestants {
  const program = nodeProgram('v5.ts')
  return selected({
    'czmq/v5-compat': withArguments(program, 'czmq'),
    'zeromq/v5-compat': withArguments(program, 'zeromq'),
  })
}

/** A program in C with the system's libzmq, and with the patched one, which shows what is gained by the patches and lost by JavaScript. */
function inC(program: Program): Contestants {
  const patched = nativeFile && {
    "C, native package's library": { ...program, env: { LD_PRELOAD: nativeFile } },
  }
  return selected({ [C_NAME]: program, ...patched })
}

/** The peer of all that send or receive a flow. */
export function cFlow(): Program {
  return withArguments(cProgram('throughput'), 'zmq')
}

/** All that can send and receive a flow of messages between two processes. */
export function flows(): Contestants {
  const namespaces = withArguments(nodeProgram('namespaces.ts'), 'zframe')
  return selected({
    ...inC(cFlow()),
    'C, CZMQ': withArguments(cProgram('throughput'), 'zframe'),
    ...sockets(),
    'czmq namespaces': namespaces,
    ...withBase('base namespaces', namespaces),
    ...python('peer.py'),
  })
}

/** Those that wait for answers: C by one of its programs, the sockets, and Python. */
export function waiters(cName: string): Contestants {
  return { ...inC(cProgram(cName)), ...sockets(), ...python('peer.py') }
}

/** Sockets that busy-wait. */
export function spinning(): Contestants {
  const czmq = withArguments(nodeProgram('sockets.ts'), 'czmq')
  return selected({ 'czmq sockets, `spin: 200`': { ...czmq, env: { SPIN: '200' } } })
}

/** Receiving large messages without new memory: into one buffer. */
export function largeReceivers(): Contestants {
  const czmq = withArguments(nodeProgram('sockets.ts'), 'czmq')
  const zframe = withArguments(nodeProgram('namespaces.ts'), 'zframe')
  return selected({
    'czmq sockets, `receiveInto`': { ...czmq, env: { RECEIVE_INTO: '1' } },
    'czmq namespaces, `zframe.dataInto`': { ...zframe, env: { RECEIVE_INTO: '1' } },
  })
}

/** Sending a new buffer each time, as a program with changing data must if its library does not copy. */
export function largeSenders(): Contestants {
  const fresh = (name: string) => ({
    ...withArguments(nodeProgram('sockets.ts'), name),
    env: { FRESH_BUFFERS: '1' },
  })
  return selected({ 'czmq sockets, new buffers': fresh('czmq'), 'zeromq.js, new buffers': fresh('zeromq') })
}

/** The first python3, and that of the system, which has the distribution's packages. */
const PYTHONS = ['python3', '/usr/bin/python3']
let found: string | null | undefined

/** pyzmq with `peers/<name>`, where it is installed. */
export function python(name: string): Contestants {
  if (found === undefined) found = PYTHONS.find((each) => canRun(each, ['-c', 'import zmq'])) ?? null
  return found ? selected({ pyzmq: pythonProgram(found, name) }) : {}
}

/** Whether a command succeeds. */
export function canRun(command: string, args: string[]): boolean {
  try {
    execFileSync(command, args, { stdio: 'ignore' })
    return true
  } catch {
    return false
  }
}
