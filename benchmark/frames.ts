import { withBase } from './contestants.ts'
import {
  cProgram,
  formatInteger,
  formatRatio,
  formatTable,
  measureMedians,
  nodeProgram,
  type Program,
  start,
} from './measure.ts'
import { DEFAULT_LIBRARY_ENV } from './native-package.ts'

const C_NAME = 'C, CZMQ'
/** The number of messages for each class, chosen so that a run takes about half a second. */
const COUNTS = { zstr: 1_000_000, zframe: 500_000, zmsg: 200_000 }
const TITLES = { zstr: '`zstr`', zframe: '`zframe`', zmsg: '`zmsg` of three frames' }

async function measureNanoseconds(program: Program, kind: string, count: number): Promise<number> {
  const running = start(program, kind, count)
  const seconds = Number(await running.line())
  await running.ended
  return (seconds * 1e9) / count
}

/**
 * Measures the CPU time to create, send, receive and destroy a message over inproc in one thread, with the
 * namespaces and with C.
 */
export async function measureFrames(runs: number): Promise<string> {
  // All use the system's library, so that only the binding differs
  const czmq = { ...nodeProgram('frames.ts'), env: DEFAULT_LIBRARY_ENV }
  const all = { [C_NAME]: cProgram('frames'), czmq, ...withBase('base', czmq) }
  const names = Object.keys(all)
  const rows: string[][] = []
  for (const kind of ['zstr', 'zframe', 'zmsg'] as const) {
    const measurements = Object.entries(all).map(
      ([name, program]) => [name, () => measureNanoseconds(program, kind, COUNTS[kind])] as const,
    )
    const times = await measureMedians(runs, Object.fromEntries(measurements))
    const ratios = [C_NAME, 'base']
      .filter((each) => each in all)
      .map((each) => formatRatio(times.czmq ?? 0, times[each]))
    rows.push([TITLES[kind], ...names.map((name) => formatInteger(times[name] ?? 0)), ...ratios])
  }
  return formatTable(
    ['32 B, inproc, ns of CPU time', ...names, 'czmq ÷ C', ...('base' in all ? ['czmq ÷ base'] : [])],
    rows,
  )
}
