// The errors with which a task fails. Each names the task, and the worker that had it.

import { escapeControls } from '../../packages/shared/src/terminal.ts'
import { CzmqError, type TaskPeer } from '../common/errors.ts'
import type { Task } from './task.ts'
import { restoreError, type WireError } from './wire-errors.ts'

export function describeWorker(peer: TaskPeer | null): string {
  const names = [peer?.name, peer?.userId].filter(Boolean).map((each) => `${each} `)
  // The worker has chosen its name, which must not forge lines in a log
  return escapeControls(`the worker ${names.join('')}at ${peer?.address}`)
}

/** Creates the error for an attempt whose handler has thrown. */
export function createTaskError(task: Task, error: WireError): CzmqError {
  const cause = restoreError(error)
  const message = `${nameTask(task)} failed in ${describeAttempt(task)}: ${cause.message}`
  return new CzmqError('ERR_CZMQ_TASK', message, { cause, ...identify(task) })
}

/** Creates the error for an attempt that has run too long. */
export function createTimeLimitError(task: Task): CzmqError {
  const problem = `has exceeded its timeLimit of ${task.owner.rules.timeLimit} ms in ${describeAttempt(task)}`
  return new CzmqError('ETIMEDOUT', `ETIMEDOUT: ${nameTask(task)} ${problem}`, identify(task))
}

/** Creates the error for a task that is not repeated again. */
export function createLossError(task: Task): CzmqError {
  const message =
    `${nameTask(task)} is not repeated again, because ${task.losses} workers were lost with it, last ` +
    `${describeWorker(task.peer)}. It may crash them, cause an invalid reply, or exceed a maxMessageSize`
  return new CzmqError('ERR_CZMQ_WORKER_LOST', message, identify(task))
}

/**
 * Creates the error for a call that has waited too long for a task; undefined if `map` has none. If an attempt has
 * failed before, its error is the cause.
 */
export function createTimeoutError(task: Task | undefined, timeout: number): CzmqError {
  const problem = `EAGAIN: no result has arrived within ${timeout} ms`
  if (!task) return new CzmqError('EAGAIN', `${problem}. The input has yielded no further item`)

  const message = `${problem}. ${nameTask(task)} ${describeState(task)}`
  return new CzmqError('EAGAIN', message, { cause: task.outcome, ...identify(task) })
}

function nameTask({ index }: Task): string {
  return index === undefined ? 'The task' : `Task ${index}`
}

function describeAttempt({ peer, failedAt, owner }: Task): string {
  const { retries } = owner.rules
  if (retries === 0) return describeWorker(peer)
  return `${describeWorker(peer)} (attempt ${(failedAt?.length ?? 0) + 1} of ${retries + 1})`
}

function describeState({ peer, failedAt }: Task): string {
  if (peer) return `is with ${describeWorker(peer)}`
  return failedAt ? 'has failed, and is waiting for a retry' : 'is waiting for a worker'
}

function identify({ index, peer }: Task): { index?: number; peer?: TaskPeer } {
  return { ...(index !== undefined && { index }), ...(peer && { peer }) }
}
