// The steps of `install` on one engine, which must be held (`EngineQueue.hold`). engines/install.ts has their order.

import { FILE_IN_USE, KIND } from '../message/message.ts'
import type { EngineQueue } from './engine-queue.ts'
import { TaskError } from './errors.ts'
import { createGoneError } from './languages.ts'
import type { Trial } from './preparation.ts'
import type { RepeatedCall } from './restoration.ts'
import { Task } from './task.ts'

/** Returns the name of a file of which the process may have used another version, or null. */
export async function findUsedFile(engine: EngineQueue, { body }: RepeatedCall): Promise<string | null> {
  try {
    const task = sendCall(engine, 'findUsedFile', body.replace('"install"', '"findUsedFile"'))
    return (await task.result) as string | null
  } catch (error) {
    // An engine of 0.6.0 lacks this call, and accepts any file
    if (error instanceof TaskError) return null
    throw error
  }
}

/** Gives the files to the current process. If it refuses one, returns that file's name. */
export async function writeFiles(engine: EngineQueue, call: RepeatedCall): Promise<string | null> {
  const task = sendCall(engine, 'install', call.body)
  task.onValue = () => engine.restoration.record(call)
  try {
    await task.result
    return null
  } catch (error) {
    if (error instanceof TaskError && error.code === FILE_IN_USE) return String(error.fields.filename)
    throw error
  }
}

/**
 * Replaces the process by one that has the files. Follow it with `restoration.confirm` or `undoReplacement`.
 *
 * @throws Error if `setup` fails with the files. A further process then has the earlier files
 */
export async function replaceProcess(engine: EngineQueue, call: RepeatedCall): Promise<void> {
  if (engine.isGone) throw createGoneError(engine)
  const trial: Trial = { call, error: null }
  engine.restoration.propose(call)
  await engine.replaceForInstall(trial)

  if (trial.error === null) return
  const message = `setup has failed with the new files, so ${engine.name} has a new process with the earlier files: ${trial.error.message}`
  throw new Error(message, { cause: trial.error })
}

/** Takes back a successful `replaceProcess`, by replacing the process again. */
export async function undoReplacement(engine: EngineQueue, call: RepeatedCall): Promise<void> {
  engine.restoration.forget(call)
  if (!engine.isGone) await engine.replaceForInstall({ call, error: null })
}

/** Sends a call despite the hold. It is safe to repeat, so it is sent again if the process dies. */
function sendCall(engine: EngineQueue, name: string, body: string): Task {
  const options = { retries: Number.POSITIVE_INFINITY }
  const task = new Task({ kind: KIND.CALL, name, body, frames: [], callee: null, origin: {}, options })
  const send = () => {
    if (engine.isGone) return task.fail(createGoneError(engine))
    engine.whenReady().then(
      () => engine.send(task),
      (error: unknown) => task.fail(error),
    )
  }
  task.isCounted = false
  task.queue = { isOwn: false, requeue: send }
  send()
  return task
}
