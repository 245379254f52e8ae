import { type ChildProcess, spawn } from 'node:child_process'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'

const ROOT = join(import.meta.dirname, '../..')
const SABOTAGE = pathToFileURL(join(import.meta.dirname, 'sabotage.mjs')).href

/** Milliseconds after which a run counts as hung, even on a busy machine. */
const DEADLINE_MS = 90_000

/** The exit status and output of the pipeline. */
export interface Outcome {
  code: number | null
  signal: NodeJS.Signals | null
  stdout: string
  stderr: string
}

export interface RunOptions {
  env?: NodeJS.ProcessEnv
  /** The fault to inject; see sabotage.mjs. */
  sabotage?: Record<string, unknown>
  /** Called when the main program or a worker has written to stderr. */
  onError?: (stderr: string, child: ChildProcess) => void
}

/** Returns the path of a program under `examples`. */
export function exampleFile(name: string): string {
  return join(ROOT, 'examples', name)
}

/** Runs the pipeline until it and its workers, which share its stderr, have exited. Fails at the deadline. */
export async function runPipeline(args: string[], options: RunOptions = {}): Promise<Outcome> {
  return runExample('pipeline/main.ts', args, options)
}

/** Runs an example to completion. */
export async function runExample(
  name: string,
  args: string[] = [],
  options: RunOptions = {},
): Promise<Outcome> {
  const child = spawn(process.execPath, [exampleFile(name), ...args], {
    env: environment(options),
    stdio: ['ignore', 'pipe', 'pipe'],
  })
  const outcome: Outcome = { code: null, signal: null, stdout: '', stderr: '' }
  child.stdout.setEncoding('utf8').on('data', (chunk: string) => {
    outcome.stdout += chunk
  })
  child.stderr.setEncoding('utf8').on('data', (chunk: string) => {
    outcome.stderr += chunk
    options.onError?.(outcome.stderr, child)
  })
  return new Promise((resolve, reject) => {
    const timer = setTimeout(() => {
      child.kill('SIGKILL')
      child.stdout.destroy()
      child.stderr.destroy()
      reject(new Error(`it did not end; stdout: ${outcome.stdout}; stderr: ${outcome.stderr}`))
    }, DEADLINE_MS)
    child.once('error', reject)
    child.once('close', (code, signal) => {
      clearTimeout(timer)
      resolve({ ...outcome, code, signal })
    })
  })
}

function environment({ env, sabotage }: RunOptions): NodeJS.ProcessEnv {
  const { NODE_OPTIONS: _, npm_lifecycle_event: __, ...own } = process.env
  const saboteur = sabotage && { NODE_OPTIONS: `--import ${SABOTAGE}`, SABOTAGE: JSON.stringify(sabotage) }
  return { ...own, ...saboteur, ...env }
}

/** Returns the value with this name from the table. */
export function readCell({ stdout }: Outcome, name: string): string | undefined {
  return new RegExp(`^${name} +(.*)$`, 'm').exec(stdout)?.[1]
}

/** Returns the number of files that each worker has hashed. */
export function readShares({ stdout }: Outcome): number[] {
  return [...stdout.matchAll(/^worker \d+ +(\d+)$/gm)].map(([, files]) => Number(files))
}
