/**
 * Hashes the files of a folder and counts their lines, in several processes.
 *
 *   npm start [-- FOLDER] [--workers N] [--patience SECONDS]
 *
 * The ventilator (this process) pushes the files to the workers, part by part; each worker hashes them and
 * pushes its results to the sink (also this process), which shows the progress and prints a table.
 *
 *                  PUSH ──── files ────▶ PULL  worker 1  PUSH ──┐
 *     ventilator   PUSH ──── files ────▶ PULL  worker 2  PUSH ──┼─ answers ─▶ PULL  sink
 *                  PUSH ──── files ────▶ PULL  worker 3  PUSH ──┘
 *
 * This process uses the asynchronous sockets, because it also waits for signals and for workers to exit. The
 * workers only wait for files, so they use the blocking namespaces, as a C program would.
 *
 * Read pipeline.ts next, then ventilator.ts, crew.ts, worker.ts and sink.ts.
 */
import { constants } from 'node:os'
import { type Options, readCommandLine, USAGE, UsageError } from './command-line.ts'
import { findFiles } from './files.ts'
import { runPipeline } from './pipeline.ts'
import { Progress } from './progress.ts'
import { formatReport, listProblems } from './report.ts'

/** All files were hashed, and no worker was lost. */
const EXIT_SUCCESS = 0
/** The table was printed, but a file could not be read or a worker was lost. */
const EXIT_FAILURE = 1
/** The command line is invalid, or the folder does not exist. */
const EXIT_USAGE = 2

/** The last line of `npm start`. */
const FIRST_RUN_MESSAGE =
  '\nczmq works: the files were hashed in other processes, through PUSH and PULL sockets. Next, read docs/guide/getting-started.md'

process.exitCode = await main(process.argv.slice(2))

async function main(args: string[]): Promise<number> {
  try {
    const options = readCommandLine(args)
    if (options !== 'help') return await run(options)
    console.log(USAGE)
    return EXIT_SUCCESS
  } catch (error) {
    if (!(error instanceof UsageError)) throw error
    console.error(error.message)
    return EXIT_USAGE
  }
}

async function run(options: Options): Promise<number> {
  const found = findFiles(options.folder, options.excluded)
  const progress = new Progress(process.stdout, found.files.length)
  exitOnSignals(progress)
  progress.begin(options)
  const outcome = await runPipeline(options, found.files, progress)
  progress.end()
  const problems = listProblems(found, outcome)
  for (const problem of problems) console.error(problem)
  console.log(formatReport(found, outcome))
  if (problems.length > 0) return EXIT_FAILURE
  if (process.env.npm_lifecycle_event === 'start' && found.files.length > 0) console.log(FIRST_RUN_MESSAGE)
  return EXIT_SUCCESS
}

/** Exits on a signal, which also kills the workers. */
function exitOnSignals(progress: Progress): void {
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) {
    process.on(signal, () => {
      progress.end()
      console.error(`Ended by ${signal} before all files were hashed`)
      process.exit(128 + constants.signals[signal])
    })
  }
}
