import { spawn } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { compiledPath } from '../../helpers/compiled.ts'
import { LOOPBACK } from '../../helpers/loopback.ts'
import { canMakeNetworks, type Host, INTERFACE, makeNetwork } from '../../zbeacon/network.ts'
import type { Finding, Tally, Task } from './task.ts'

/** Runs {@link Task}s in child processes, and reports their outcomes. */

/** The findings of a process, and how it exited. */
export interface Report {
  readonly findings: readonly Finding[]
  readonly tally: Tally
  /** The failure of the process itself, with its last calls, or null if it exited normally. */
  readonly end: string | null
}

/** The time that a process gets to finish its last case and exit. */
const GRACE_MS = 30_000
const NO_TALLY: Tally = { calls: 0, cases: 0, situations: 0, outcomes: {} }
const MAX_OUTPUT_LENGTH = 4000

/** Runs one task in an empty directory and, if possible, in a network of its own, because beacons broadcast. */
export async function runTask(task: Omit<Task, 'trace'>): Promise<Report> {
  const program = task.plan === 'raw' ? 'test/system/fuzz/raw.ts' : 'test/system/fuzz/child.ts'
  const network = canMakeNetworks ? makeNetwork(1) : undefined
  const folder = mkdtempSync(join(tmpdir(), 'czmq-fuzz-'))
  const trace = `${folder}.trace`
  try {
    // With the sources: the built package hides the members and parameter names of what it loads on first use
    const file = compiledPath(program, [program, 'src/raw/index.ts'])
    const args = ['--no-warnings', '--expose-gc', file, JSON.stringify({ ...task, trace })]
    const ending = await runToEnd(args, {
      cwd: folder,
      host: network?.hosts[0],
      deadline: task.milliseconds + GRACE_MS,
    })
    return reportOf(ending, readFileSync(trace, 'utf8'))
  } finally {
    network?.remove()
    rmSync(folder, { recursive: true, force: true })
    rmSync(trace, { force: true })
  }
}

interface Ending {
  readonly code: number | null
  readonly signal: string | null
  readonly late: boolean
  readonly stdout: string
  readonly stderr: string
}

interface RunOptions {
  readonly cwd: string
  readonly host: Host | undefined
  readonly deadline: number
}

function runToEnd(args: string[], { cwd, host, deadline }: RunOptions): Promise<Ending> {
  const [command, ...prefix] = host
    ? (['ip', 'netns', 'exec', host.name, process.execPath] as const)
    : ([process.execPath] as const)
  const env = { ...process.env, ZSYS_INTERFACE: host ? INTERFACE : LOOPBACK }
  return new Promise((resolve, reject) => {
    const child = spawn(command, [...prefix, ...args], { cwd, env, stdio: ['ignore', 'pipe', 'pipe'] })
    let stdout = ''
    let stderr = ''
    let late = false
    child.stdout.setEncoding('utf8').on('data', (chunk: string) => {
      stdout += chunk
    })
    child.stderr.setEncoding('utf8').on('data', (chunk: string) => {
      stderr = (stderr + chunk).slice(-MAX_OUTPUT_LENGTH)
    })
    const timer = setTimeout(() => {
      late = true
      child.kill('SIGKILL')
    }, deadline)
    child.once('error', reject)
    child.once('close', (code, signal) => {
      clearTimeout(timer)
      resolve({ code, signal, late, stdout, stderr })
    })
  })
}

function reportOf({ code, signal, late, stdout, stderr }: Ending, trace: string): Report {
  const last = stdout.trimEnd().split('\n').at(-1) ?? ''
  const told = parseResultLine(last)
  if (told && (code === 0 || told.findings.length > 0) && !late) return { ...told, end: null }
  const how = late ? 'it hangs' : signal === null ? `it ended with exit code ${code}` : `it died of ${signal}`
  const end = `${how}; the last calls:\n${trace}\n${stderr.trim()}`
  return { findings: told?.findings ?? [], tally: told?.tally ?? NO_TALLY, end }
}

function parseResultLine(line: string): { findings: Finding[]; tally: Tally } | null {
  try {
    return JSON.parse(line)
  } catch {
    return null
  }
}

/** Returns each problem with a command that reproduces it. The list is empty if there are none. */
export function listProblems(task: Omit<Task, 'trace'>, { findings, end }: Report): string[] {
  const found = findings.map(({ index, complaint }) => `${complaint}\n${formatReproduction(task, index)}`)
  if (end === null) return found
  const index = /^\w+ (-?\d+)$/m.exec(end)?.[1]
  return [...found, `${end}\n${formatReproduction(task, Number(index ?? -1))}`]
}

function formatReproduction({ plan, seed, only }: Omit<Task, 'trace'>, index: number): string {
  const which = index < 0 ? '' : ` --case ${index}`
  return `to repeat: npm test -- fuzz --plan ${plan} --seed ${seed}${only ? ` --only ${only}` : ''}${which}`
}
