// Passes warnings from one of the package's workers to its parent thread.

import { parentPort, type Worker } from 'node:worker_threads'

/**
 * The message with which a worker posts a warning. The property name `czmqWarning` distinguishes it from the
 * messages that Node posts on the same port in watch mode.
 */
interface WarningMessage {
  readonly czmqWarning?: string
}

/** Sends a warning to the parent thread. */
export function postWarning(text: string): void {
  parentPort?.postMessage({ czmqWarning: text } satisfies WarningMessage)
}

/** Calls `listener` with each warning of a worker, without keeping the process alive. */
export function onWorkerWarning(worker: Worker, listener: (text: string) => void): void {
  worker.on('message', (message: WarningMessage | null) => {
    if (message?.czmqWarning !== undefined) listener(message.czmqWarning)
  })
  // Adding a message listener references the worker's port, so unreference the worker again
  worker.unref()
}
