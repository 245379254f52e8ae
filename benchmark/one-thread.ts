import { asyncSocketContestants } from './contestants.ts'
import { cProgram, measureMedians, type Program, start } from './measure.ts'
import { formatRateTable } from './throughput.ts'

const SIZES: Record<string, { size: number; count: number; batch: number }> = {
  '32 B': { size: 32, count: 200_000, batch: 100 },
  '1 KiB': { size: 1024, count: 200_000, batch: 100 },
  '64 KiB': { size: 65_536, count: 20_000, batch: 20 },
  '1 MiB': { size: 1_048_576, count: 1000, batch: 4 },
}

async function measureRate(
  program: Program,
  { size, count, batch }: (typeof SIZES)[string],
): Promise<number> {
  const running = start(program, 'inproc', count, size, batch)
  const seconds = Number(await running.line())
  await running.ended
  return count / seconds
}

/** Measures an inproc pair in one thread, which alternately sends and receives a batch of messages. */
export async function measureInproc(runs: number): Promise<string> {
  const all = { 'C, libzmq': cProgram('one-thread'), ...asyncSocketContestants() }
  const tables: string[] = []
  for (const [name, work] of Object.entries(SIZES)) {
    const measurements = Object.entries(all).map(
      ([who, program]) => [who, () => measureRate(program, work)] as const,
    )
    const rates = await measureMedians(runs, Object.fromEntries(measurements))
    tables.push(formatRateTable(`sends and receives ${name}, inproc, one thread`, rates, work.size / 2 ** 20))
  }
  return tables.join('\n\n')
}
