// Measures the memory and CPU use of engine processes.

import { execFile } from 'node:child_process'
import { readFile } from 'node:fs/promises'
import { promisify } from 'node:util'
import { isWindows } from './platform.ts'

const execFileAsync = promisify(execFile)

export interface Usage {
  /** The resident memory in bytes; 0 if unknown. */
  memory: number
  /** The recent CPU use, where 1 is a whole core; null if unknown. */
  cpu: number | null
}

/** A process's CPU time and age, both in seconds. */
interface Sample {
  readonly cpuTime: number
  readonly age: number
}

const UNKNOWN_USAGE: Usage = { memory: 0, cpu: null }
/** Linux reports times in hundredths of a second on all platforms that Node.js supports. */
const TICKS_PER_SECOND = 100
/** The shortest period over which CPU use is averaged. */
const MIN_PERIOD_SECONDS = 1

export class UsageMeter {
  /** The two latest samples of each process, at least one averaging period apart. */
  readonly #samples = new Map<number, [earlier: Sample, later: Sample]>()

  /** Measures these processes, and forgets all others. */
  measure(pids: readonly number[]): Promise<Usage[]> {
    for (const pid of this.#samples.keys()) if (!pids.includes(pid)) this.#samples.delete(pid)
    return Promise.all(pids.map((pid) => this.#measureProcess(pid).catch(() => UNKNOWN_USAGE)))
  }

  async #measureProcess(pid: number): Promise<Usage> {
    if (isWindows) return UNKNOWN_USAGE

    if (process.platform !== 'linux') {
      const { stdout } = await execFileAsync('ps', ['-o', 'rss=', '-o', '%cpu=', '-p', String(pid)])
      const [size = 0, percent = 0] = stdout
        .trim()
        .split(/\s+/)
        .map((each) => Number(each.replace(',', '.')))
      return { memory: 1024 * size, cpu: percent / 100 }
    }

    const files = [`/proc/${pid}/status`, `/proc/${pid}/stat`, '/proc/uptime']
    const [status = '', stat = '', uptime = ''] = await Promise.all(
      files.map((file) => readFile(file, 'utf8')),
    )

    // Split the fields that follow the process name. `seconds` takes a field number as listed in proc(5)
    const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ')
    const seconds = (field: number): number => Number(fields[field - 3]) / TICKS_PER_SECOND
    const sample = { cpuTime: seconds(14) + seconds(15), age: Number.parseFloat(uptime) - seconds(22) }
    return {
      memory: 1024 * Number(/^VmRSS:\s*(\d+)/m.exec(status)?.[1] ?? 0),
      cpu: this.#computeCpuShare(pid, sample),
    }
  }

  #computeCpuShare(pid: number, now: Sample): number | null {
    const start = { cpuTime: 0, age: 0 }
    let [earlier, later] = this.#samples.get(pid) ?? [start, start]
    if (now.age - later.age >= MIN_PERIOD_SECONDS) [earlier, later] = [later, now]
    this.#samples.set(pid, [earlier, later])
    return now.age > earlier.age ? (now.cpuTime - earlier.cpuTime) / (now.age - earlier.age) : null
  }
}
