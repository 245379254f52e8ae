// The first and the last stage: pushes paths to the workers, and pulls their results.

import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { CzmqError, Pull, Push } from 'czmq'
import type { FileResult } from './files.ts'

/** A worker's message. */
export type Result = FileResult & { index: number; worker: number }

export class LostWorker extends Error {
  override message = 'A worker has failed or was killed, so not all files were hashed'
}

/** Resolves to a result for each path, in their order. */
export async function hashInWorkers(
  { folder, workers: count }: { folder: string; workers: number },
  paths: Buffer[],
  progress: { show: (finished: number) => void },
): Promise<Result[]> {
  // `end` delivers the paths. After a failure, exit need not wait for them
  using tasks = new Push({ linger: 0 })
  using replies = new Pull({ senders: count })
  const args = [folder, await tasks.bind('tcp://127.0.0.1:*'), await replies.bind('tcp://127.0.0.1:*')]
  const workers = Array.from({ length: count }, (_, index) => startWorker(index + 1, args))
  const results: Result[] = []

  async function distribute(): Promise<void> {
    // Otherwise, the first worker would get all paths
    await tasks.waitForPeers(count)
    for (const [index, path] of paths.entries()) await tasks.send([index, path])
    await tasks.end()
  }

  async function collect(): Promise<void> {
    let finished = 0
    for await (const { value } of replies.json<Result>()) {
      results[value.index] = value
      progress.show(++finished)
    }
  }

  try {
    await Promise.all([distribute(), collect(), ...workers.map(awaitSuccess)])
    return results
  } catch (error) {
    for (const worker of workers) worker.kill('SIGKILL')
    throw error instanceof CzmqError && error.code === 'ECONNRESET' ? new LostWorker() : error
  }
}

function startWorker(number: number, args: string[]): ChildProcess {
  const program = join(import.meta.dirname, 'worker.ts')
  return spawn(process.execPath, [program, String(number), ...args], { stdio: 'inherit' })
}

/** The sockets cannot notice a worker that fails before it has connected. */
async function awaitSuccess(worker: ChildProcess): Promise<void> {
  const [code] = await once(worker, 'exit')
  if (code !== 0) throw new LostWorker()
}
