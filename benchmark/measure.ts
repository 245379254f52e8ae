import { type ChildProcess, execFileSync, spawn } from 'node:child_process'
import { existsSync, mkdirSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { buildSync } from 'esbuild'

/** The command line of a peer: a compiled C program, or Node or Python with a script. */
export interface Program {
  command: string
  args: string[]
  env?: Record<string, string>
}

const PEERS = join(import.meta.dirname, 'peers')
/** The folder for compiled peers. */
export const BUILD_FOLDER = join(import.meta.dirname, '../build/benchmark')

/** Compiles `peers/<name>.c` unless the executable is up to date. */
export function cProgram(name: string): Program {
  const source = join(PEERS, `${name}.c`)
  const command = join(BUILD_FOLDER, name)
  mkdirSync(BUILD_FOLDER, { recursive: true })
  if (modifiedTime(command) < modifiedTime(source)) {
    execFileSync('cc', ['-O2', '-Wall', '-Werror', '-o', command, source, '-lczmq', '-lzmq'], {
      stdio: 'inherit',
    })
  }
  return { command, args: [] }
}

function modifiedTime(path: string): number {
  return statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0
}

/**
 * Bundles `peers/<name>` for Node. Running it with tsx would add a thread and its memory to the measurement.
 */
export function nodeProgram(name: string): Program {
  const outfile = join(BUILD_FOLDER, name.replace(/\.ts$/, '.js'))
  buildSync({ entryPoints: [join(PEERS, name)], outfile, bundle: true, packages: 'external', format: 'esm' })
  return { command: process.execPath, args: [outfile] }
}

/**
 * Installs the packages that only one benchmark needs. Returns a folder for programs that import them.
 */
export function installPeers(folder: string): string {
  if (!existsSync(join(folder, 'node_modules/.package-lock.json')))
    execFileSync('npm', ['ci', '--no-audit', '--no-fund', '--ignore-scripts'], {
      cwd: folder,
      stdio: 'inherit',
    })
  return join(folder, 'node_modules/.cache')
}

/** Returns a program that runs `peers/<name>` with the Python executable `command`. */
export function pythonProgram(command: string, name: string): Program {
  return { command, args: [join(PEERS, name)] }
}

/** Returns a copy of the program with more arguments. */
export function withArguments(program: Program, ...more: string[]): Program {
  return { ...program, args: [...program.args, ...more] }
}

/** A running program. */
export interface RunningProgram {
  /** Resolves to the next line of its output. Rejects if the output has ended. */
  line: () => Promise<string>
  /** Writes a line to its stdin. */
  write: (line: string) => void
  /** Closes its stdin, which makes some programs exit. */
  finish: () => void
  /** Kills it. This does not make `ended` reject. */
  stop: () => void
  /** Resolves when it has exited, and rejects if it has failed. */
  ended: Promise<void>
}

/** Starts a program in the build folder, where leftover IPC socket files do no harm. */
export function start(program: Program, ...more: (string | number)[]): RunningProgram {
  mkdirSync(BUILD_FOLDER, { recursive: true })
  const child = spawn(program.command, [...program.args, ...more.map(String)], {
    stdio: ['pipe', 'pipe', 'inherit'],
    cwd: BUILD_FOLDER,
    env: { ...process.env, ...program.env },
  })
  // Read from the start: Node discards the unread output of a process that has ended
  const lines: AsyncIterator<string, undefined> = createInterface(child.stdout)[Symbol.asyncIterator]()
  return {
    line: async () => {
      const { value } = await lines.next()
      if (value === undefined)
        throw new Error(`${child.spawnargs.join(' ')} closed its output before the expected line`)
      return value
    },
    write: (line) => child.stdin?.write(`${line}\n`),
    finish: () => child.stdin?.end(),
    stop: () => child.kill('SIGKILL'),
    ended: ended(child),
  }
}

async function ended(child: ChildProcess): Promise<void> {
  const code = await new Promise<number | null>((resolve) => child.once('close', resolve))
  if (code !== 0 && !child.killed) throw new Error(`${child.spawnargs.join(' ')} exited with code ${code}`)
}

/** A stream of messages from one process to another. */
export interface Flow {
  count: number
  /** The size of each frame in bytes. */
  size: number
  /** The number of frames in each message. */
  parts?: number
  endpoint?: string
}

/** Returns the messages per second, timed by the receiver from the first message to the last. */
export async function measureThroughput(receiver: Program, sender: Program, flow: Flow): Promise<number> {
  const { count, size, parts = 1, endpoint = 'tcp://127.0.0.1:*' } = flow
  const pull = start(receiver, 'pull', count, size, parts, endpoint)
  const push = start(sender, 'push', count, size, parts, await pull.line())
  const seconds = Number(await pull.line())
  push.finish()
  await Promise.all([pull.ended, push.ended])
  return count / seconds
}

/**
 * Runs each measurement `runs` times and returns the medians. The runs are interleaved, so that noise affects
 * all measurements alike.
 */
export async function measureMedians<Name extends string>(
  runs: number,
  measurements: Record<Name, () => Promise<number> | number>,
): Promise<Record<Name, number>> {
  const names = Object.keys(measurements) as Name[]
  const values = new Map<Name, number[]>(names.map((name) => [name, []]))
  for (let run = 0; run < runs; run++) {
    for (const name of names) values.get(name)?.push(await measurements[name]())
  }
  return Object.fromEntries(names.map((name) => [name, median(values.get(name) ?? [])])) as Record<
    Name,
    number
  >
}

/**
 * Like {@link measureMedians}, for measurements that return several values. Returns the median of each value.
 */
export async function measureMedianLists<Name extends string>(
  runs: number,
  measurements: Record<Name, () => Promise<number[]>>,
): Promise<Record<Name, number[]>> {
  const names = Object.keys(measurements) as Name[]
  const lists = new Map<Name, number[][]>(names.map((name) => [name, []]))
  for (let run = 0; run < runs; run++) {
    for (const name of names) lists.get(name)?.push(await measurements[name]())
  }
  return Object.fromEntries(
    names.map((name) => [name, transpose(lists.get(name) ?? []).map(median)]),
  ) as Record<Name, number[]>
}

function transpose(lists: number[][]): number[][] {
  return (lists[0] ?? []).map((_, index) => lists.map((list) => list[index] ?? Number.NaN))
}

/** Returns the median; for an even count, the upper of the two middle values. */
export function median(values: number[]): number {
  return [...values].sort((a, b) => a - b)[Math.floor(values.length / 2)] ?? Number.NaN
}

/** Formats a Markdown table. */
export function formatTable(head: string[], rows: string[][]): string {
  return [head, head.map(() => '---'), ...rows].map((cells) => `| ${cells.join(' | ')} |`).join('\n')
}

/** Formats a number as an integer with thousands separators. */
export function formatInteger(value: number): string {
  return Math.round(value).toLocaleString('en')
}

/** Formats a ratio with two decimal places. */
export function formatRatio(value: number, to: number | undefined): string {
  return to === undefined ? '' : (value / to).toFixed(2)
}
