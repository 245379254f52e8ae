import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { LOSS_CODE } from '../../helpers/losses.ts'
import { type Fault, UnsupportedFault } from './fault.ts'
import { Peer } from './peer.ts'

/** Jumps of one process's wall clock. A preloaded library fakes them, because the system clock is shared. */

const SOURCE = join(import.meta.dirname, 'clock.c')
const DAY_SECONDS = 86_400

function compile(folder: string): string {
  const library = join(folder, 'clock.so')
  if (process.platform !== 'linux') throw new UnsupportedFault('libraries are preloaded on Linux only')
  try {
    execFileSync('cc', ['-shared', '-fPIC', '-O2', '-o', library, SOURCE, '-ldl'], { stdio: 'pipe' })
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error
    throw new UnsupportedFault('there is no C compiler')
  }
  return library
}

/** Returns the observations of each part, one per jump. */
function readings(lines: string[]): Map<string, string[]> {
  const found = new Map<string, string[]>()
  for (const line of lines) {
    const [what = '', seen = ''] = line.split(': ')
    found.set(what, [...(found.get(what) ?? []), seen])
  }
  return found
}

const expected: Record<string, (seen: number) => boolean> = {
  'connections broken': (count) => count === 0,
  'a time-out of 100 ms': isAbout(100),
  'three times 30 ms': isAbout(90),
  'a poll of 150 ms': isAbout(150),
  'a worker whose message lingers 150 ms': isAbout(150),
  'a worker is terminated': isAbout(0),
}

/** Returns a check that a duration is at least `time`, and far shorter than the clock jump. */
function isAbout(time: number): (seen: number) => boolean {
  return (seen) => seen >= time - 10 && seen < 30_000
}

async function run(): Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), 'czmq-fault-'))
  try {
    const clock = join(folder, 'offset')
    writeFileSync(clock, new Uint8Array(8))
    const env = { LD_PRELOAD: compile(folder), CZMQ_TEST_CLOCK: clock }
    const peer = new Peer({
      program: 'test/system/faults/children/fault-clock.ts',
      args: [clock, join(folder, 'certificates')],
      env,
    })
    // The terminated worker loses its message
    assert.equal(await peer.end(), LOSS_CODE)
    const seen = readings(peer.lines)
    assert.deepEqual(seen.get('the clock')?.map(Number), [DAY_SECONDS, -DAY_SECONDS])
    for (const [what, holds] of Object.entries(expected)) {
      const values = seen.get(what)?.map(Number) ?? []
      assert.ok(values.length === 2 && values.every(holds), `${what}: ${values.join()}`)
    }
    assert.equal(seen.get('a client whose certificate comes and goes')?.length, 2)
    assert.ok(seen.has('ends'))
    return Object.keys(expected)
      .map((what) => `${what}: ${seen.get(what)?.join(' and ')}`)
      .join('; ')
  } finally {
    rmSync(folder, { recursive: true })
  }
}

/** The clock faults, which run in a child process. */
export const clockFaults: Fault[] = [
  {
    name: 'the clock jumps a day ahead, and a day back',
    promised:
      'connections, time-outs, timers, limits of authentication, stores of certificates and the end go on as if nothing were',
    run,
  },
]
