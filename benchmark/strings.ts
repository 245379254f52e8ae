import {
  cProgram,
  formatInteger,
  medians,
  nodeProgram,
  type Program,
  ratio,
  table,
  throughput,
  withArguments,
} from './measure.ts'

/** Enough messages for about a second. A shorter run would mostly measure V8's compiler. */
const COUNT = 4_000_000
const SIZE = 32

/** Measures `zstr` loops over TCP between two processes, with C, the namespaces and the raw functions. */
export async function strings(runs: number): Promise<string> {
  const c = withArguments(cProgram('throughput'), 'zstr')
  const namespace = withArguments(nodeProgram('namespaces.ts'), 'zstr')
  const raw = withArguments(nodeProgram('namespaces.ts'), 'raw')
  const run = (receiver: Program, sender: Program) => () =>
    throughput(receiver, sender, { count: COUNT, size: SIZE })
  const rates = await medians(runs, {
    c: run(c, c),
    namespaceReceives: run(namespace, c),
    rawReceives: run(raw, c),
    namespaceSends: run(c, namespace),
    rawSends: run(c, raw),
  })
  const row = (name: string, rate: number) => [name, formatInteger(rate), ratio(rate, rates.c)]
  return table(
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
