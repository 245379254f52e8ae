import {
  cProgram,
  formatInteger,
  formatRatio,
  formatTable,
  measureMedians,
  measureThroughput,
  nodeProgram,
  type Program,
  withArguments,
} from './measure.ts'

/** Enough messages for about a second. A shorter run would mostly measure V8's compiler. */
const MESSAGE_COUNT = 4_000_000
const MESSAGE_BYTES = 32

/** Measures `zstr` loops over TCP between two processes, with C, the namespaces and the raw functions. */
export async function measureStrings(runs: number): Promise<string> {
  const c = withArguments(cProgram('throughput'), 'zstr')
  const namespace = withArguments(nodeProgram('namespaces.ts'), 'zstr')
  const raw = withArguments(nodeProgram('namespaces.ts'), 'raw')
  const run = (receiver: Program, sender: Program) => () =>
    measureThroughput(receiver, sender, { count: MESSAGE_COUNT, size: MESSAGE_BYTES })
  const rates = await measureMedians(runs, {
    c: run(c, c),
    namespaceReceives: run(namespace, c),
    rawReceives: run(raw, c),
    namespaceSends: run(c, namespace),
    rawSends: run(c, raw),
  })
  const row = (name: string, rate: number) => [name, formatInteger(rate), formatRatio(rate, rates.c)]
  return formatTable(
    ['32-byte strings over tcp, two processes', 'messages/s', 'ratio to C'],
    [
      row('C `zstr_send` → C `zstr_recv`', rates.c),
      row('C → `zstr.recv`', rates.namespaceReceives),
      row('C → `C.zstr_recv`', rates.rawReceives),
      row('`zstr.send` → C', rates.namespaceSends),
      row('`C.zstr_send` → C', rates.rawSends),
    ],
  )
}
