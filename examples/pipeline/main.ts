// Hashes the files of a folder and counts their lines, in several processes. pipeline.ts and worker.ts have the sockets.

import { library } from 'czmq'
import { type Options, readCommandLine, USAGE, UsageError } from './command-line.ts'
import { findFiles } from './files.ts'
import { hashInWorkers, LostWorker } from './pipeline.ts'
import { Progress } from './progress.ts'
import { formatProblem, formatReport } from './report.ts'

try {
  const options = readCommandLine(process.argv.slice(2))
  if (options === 'help') console.log(USAGE)
  else if (library.patched) await run(options)
  else await runSmallerExample()
} catch (error) {
  if (!(error instanceof UsageError || error instanceof LostWorker)) throw error
  console.error(error.message)
  process.exitCode = error instanceof UsageError ? 2 : 1
}

async function run(options: Options): Promise<void> {
  const found = findFiles(options.folder, options.excluded)
  const progress = new Progress(process.stdout, found.files.length)
  const start = performance.now()
  progress.begin(options)
  const results = await hashInWorkers(options, found.files, progress).finally(() => progress.end())

  const problems = [...found.problems]
  for (const [index, path] of found.files.entries()) {
    const result = results[index]
    if (result && 'reason' in result) problems.push({ path, reason: result.reason })
  }
  for (const problem of problems) console.error(formatProblem(problem))
  console.log(formatReport(found, results, (performance.now() - start) / 1000))

  if (problems.length > 0) process.exitCode = 1
  else if (process.env.npm_lifecycle_event === 'start')
    console.log(
      '\nczmq works: the files were hashed in other processes, through PUSH and PULL sockets. Next, read docs/guide/getting-started.md',
    )
}

async function runSmallerExample(): Promise<void> {
  console.log(
    "This pipeline needs czmq's own libzmq, because a system's cannot tell a sender's end from its crash.",
  )
  console.log('examples/push-pull/socket.ts runs instead:')
  await import('../push-pull/socket.ts')
}
