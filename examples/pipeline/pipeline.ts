import { startWorkers, type Worker } from './crew.ts'
import type { Problem } from './files.ts'
import type { Result } from './messages.ts'
import { Patience } from './patience.ts'
import { Sink } from './sink.ts'
import { Ventilator } from './ventilator.ts'

/** The options of a run. */
export interface PipelineOptions {
  folder: string
  workers: number
  /** Milliseconds without any reply after which the workers with outstanding replies are considered dead. */
  patience: number
}

/** The outcome of a run. */
export interface Outcome {
  /** The results by file index, with a hole for each file that has none. */
  results: Result[]
  problems: Problem[]
  workers: Worker[]
  /** The number of files left unhashed because all workers were lost. */
  unfinished: number
  /** The time from the first message to the last. */
  seconds: number
}

/** Receives progress updates. */
export interface ProgressObserver {
  show(finished: number): void
}

/**
 * Hashes files in worker processes. It always terminates, and finishes the work unless all workers are lost.
 */
export async function runPipeline(
  work: PipelineOptions,
  files: Buffer[],
  observer: ProgressObserver,
): Promise<Outcome> {
  const sink = new Sink()
  const ventilator = new Ventilator(work.folder, files)
  const workers = await startWorkers(files.length === 0 ? 0 : work.workers, await sink.bind())
  const patience = new Patience(workers, work.patience)
  const collected = sink.collect(workers, () => {
    patience.renew()
    observer.show(sink.finished)
  })
  const seconds = await runWorkers(ventilator, workers)
  patience.end()
  sink.close()
  await collected
  return {
    results: sink.results,
    problems: ventilator.problems,
    workers,
    unfinished: files.length - sink.finished - ventilator.problems.length,
    seconds,
  }
}

/** Distributes the files and stops the workers. Returns the seconds from the first message to the last. */
async function runWorkers(ventilator: Ventilator, workers: Worker[]): Promise<number> {
  // Wait until each worker is ready or lost, or the first to start would do all the work
  await Promise.allSettled(workers.map(async (worker) => worker.whenIdle()))
  const start = performance.now()
  await ventilator.distribute(workers)
  const seconds = (performance.now() - start) / 1000
  const alive = workers.filter(({ lossReason }) => lossReason === null)
  await Promise.all(alive.map(async (worker) => worker.stop()))
  return seconds
}
