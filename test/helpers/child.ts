import { type ChildProcess, spawn } from 'node:child_process'
import { pathToFileURL } from 'node:url'
import { compiledPath, compiledText } from './compiled.ts'
import { limitToTimeout } from './timeout.ts'

/** Processes and sockets take several times as long to start in Wine. */
const TIMEOUT_FACTOR = process.platform === 'win32' ? 5 : 1

const SOURCE_PATH_PATTERN = /\$((?:src|test)\/[\w./-]+\.ts)/g

/** The exit status and output of a child process. */
export interface Outcome {
  code: number | null
  signal: NodeJS.Signals | null
  stdout: string
  stderr: string
}

/** Options for running a child process. */
export interface RunOptions {
  /** Arguments of the program. */
  args?: string[]
  env?: NodeJS.ProcessEnv
  /** The working directory. */
  cwd?: string
  /** Options of Node itself, for example `--expose-gc`. */
  execArgv?: string[]
  /**
   * Milliseconds after which the child is killed and the run fails. It is capped just below the test's
   * timeout.
   */
  deadline?: number
  /** Sent repeatedly between the child's first and second line of output, to hit a blocking call whose start cannot be observed. */
  interrupt?: NodeJS.Signals
  /** On Windows: whether the child gets its own console, in which it may press Ctrl-C. */
  hasOwnConsole?: boolean
  /** Called when the child has been started. */
  onStart?: (child: ChildProcess) => void
  /** Called on each write to stdout, with all output so far. */
  onOutput?: (stdout: string, child: ChildProcess) => void
}

/** Runs a program, given by its path in the repository, in a child process. */
export async function runChild(path: string, options: RunOptions = {}): Promise<Outcome> {
  const file = compiledPath(path)
  return run([...(options.execArgv ?? []), file, ...(options.args ?? [])], options)
}

/** Runs a TypeScript module given as text; it may import by `$src/…` and `$test/…`. */
export async function runCode(code: string, options: RunOptions = {}): Promise<Outcome> {
  return run(
    [...(options.execArgv ?? []), '--input-type=module', '--eval', program(code), ...(options.args ?? [])],
    options,
  )
}

/** Compiles a TypeScript module given as text, for `node --input-type=module --eval`. */
export function program(code: string): string {
  const text = compiledText(code)
  const files = [...text.matchAll(SOURCE_PATH_PATTERN)].map(([, file = '']) => file)
  return text.replaceAll(
    SOURCE_PATH_PATTERN,
    (_, file: string) => pathToFileURL(compiledPath(file, files)).href,
  )
}

async function run(
  args: string[],
  { env, cwd, deadline = 120_000, interrupt, hasOwnConsole, onStart, onOutput }: RunOptions,
): Promise<Outcome> {
  const child = spawn(process.execPath, args, {
    env: { ...process.env, ...env },
    ...(cwd !== undefined && { cwd }),
    stdio: ['ignore', 'pipe', 'pipe'],
    windowsHide: hasOwnConsole,
  })
  onStart?.(child)
  const outcome: Outcome = { code: null, signal: null, stdout: '', stderr: '' }
  child.stdout.setEncoding('utf8').on('data', (chunk: string) => {
    outcome.stdout += chunk
    onOutput?.(outcome.stdout, child)
  })
  child.stderr.setEncoding('utf8').on('data', (chunk: string) => {
    outcome.stderr += chunk
  })
  if (interrupt) repeatSignal(child, interrupt, () => outcome.stdout.split('\n').length === 2)
  const limit = limitToTimeout(deadline * TIMEOUT_FACTOR)
  return new Promise((resolve, reject) => {
    const timer = setTimeout(() => {
      child.kill('SIGKILL')
      reject(
        new Error(
          `the child did not end within ${limit} ms; stdout: ${outcome.stdout}; stderr: ${outcome.stderr}`,
        ),
      )
    }, limit)
    child.once('error', reject)
    child.once('close', (code, signal) => {
      clearTimeout(timer)
      resolve({
        code,
        signal,
        stdout: normaliseNewlines(outcome.stdout),
        stderr: normaliseNewlines(outcome.stderr),
      })
    })
  })
}

/**
 * Sends a signal repeatedly while it is needed. One signal too many would kill a child that is slow to exit,
 * because czmq then removes its listeners.
 */
function repeatSignal(child: ChildProcess, signal: NodeJS.Signals, isNeeded: () => boolean): void {
  // Timers run before pending output is read, and setImmediate after
  const timer = setInterval(() => setImmediate(() => isNeeded() && child.kill(signal)), 20)
  child.once('close', () => clearInterval(timer))
}

/** Normalises line endings, because Node's own output uses those of the system. */
function normaliseNewlines(text: string): string {
  return text.replaceAll('\r\n', '\n')
}
