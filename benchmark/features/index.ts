// Times whole jobs of all four packages, to find what has become slower than in another checkout.

import { join } from 'node:path'
import { compareJobs, mapValues, type Sample } from '../method/compare.ts'
import { baseLibraryEnv } from '../method/library.ts'
import { type Program, readOutput, typeScriptProgram, withArguments } from '../method/programs.ts'
import { settings } from '../method/settings.ts'
import { tabulate } from '../method/tables.ts'
import { ROOT } from '../pages/results.ts'
import { JOBS } from './jobs.ts'

const PEER = join(import.meta.dirname, 'peer.ts')

function listCheckouts(): Record<string, Program> {
  return {
    czmq: withArguments(typeScriptProgram(PEER), ROOT),
    ...(settings.base && { base: withArguments(typeScriptProgram(PEER, baseLibraryEnv()), settings.base) }),
  }
}

/** Returns a table with a row for each job and size. */
export function measureFeatures(): Promise<string> {
  const rows: Record<string, [name: string, size: number]> = {}
  for (const [name, job] of Object.entries(JOBS))
    for (const size of settings.smoke ? job.sizes.slice(0, 1) : job.sizes)
      rows[`${name}: ${size.toLocaleString('en')}`] = [name, size]

  const checkouts = listCheckouts()
  return tabulate({ title: 'milliseconds', key: 'time', peers: [], showsCpu: true }, rows, ([name, size]) =>
    compareJobs(
      mapValues(checkouts, (peer) => async () => JSON.parse(await readOutput(peer, name, size)) as Sample),
    ),
  )
}
