/** The command-line options that all benchmarks share. */
export interface Settings {
  /** The number of runs of each contestant. */
  runs: number
  /** Whether to do only enough work to show that a benchmark runs. The results are then meaningless. */
  smoke: boolean
  /** Whether the tables will replace those in the benchmark's page. */
  publish: boolean
  /** The absolute path of another built checkout, which takes part as "base". */
  base?: string
  /** Selects the rows whose titles contain one of these strings. */
  row?: string[]
  /** Excludes the contestants whose names contain one of these strings. */
  without?: string[]
}

/** The options of this process. `runCommand` sets them. */
export const settings: Settings = { runs: 3, smoke: false, publish: false }

/** Returns the rows that `--row` selects, with their titles. */
export function selectRows<Row>(rows: Readonly<Record<string, Row>>): [string, Row][] {
  return Object.entries(rows).filter(([title]) => settings.row?.some((part) => title.includes(part)) ?? true)
}

/** Returns the contestants that `--without` does not exclude, with their names. */
export function selectContestants<Contestant>(all: Record<string, Contestant>): [string, Contestant][] {
  return Object.entries(all).filter(([name]) => !settings.without?.some((part) => name.includes(part)))
}

/** Warns that a contestant is left out. Throws with `--publish`, because a published table must be complete. */
export function reportMissing(name: string): void {
  if (settings.publish) throw new Error(`${name} is not installed, but the published table needs it`)
  console.error(`${name} is not installed, so it is left out`)
}
