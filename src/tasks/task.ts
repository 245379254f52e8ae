import { CzmqError, type TaskPeer } from '../common/errors.ts'
import { recycleSnapshot } from './snapshots.ts'
import type { Payload } from './values.ts'
import type { WireError } from './wire.ts'

/** The call that waits for a task. */
export interface TaskOwner {
  /** Whether the call gives up by itself if no worker appears. */
  readonly hasTimeout: boolean
  /** Whether the task must wait, because the call has no room for its result. */
  holds(task: Task): boolean
  onSettled(task: Task): void
}

const NO_PAYLOAD: Payload = { text: '', frames: [], size: 0 }

/** One item of `run` or `map`, from its submission until its outcome is read. */
export class Task {
  readonly owner: TaskOwner
  /** The position in the input of `map`; undefined for `run`. */
  readonly index: number | undefined
  /** A snapshot of the item, for as long as the task may be sent again. */
  payload: Payload
  readonly itemBytes: number

  status: 'open' | 'fulfilled' | 'rejected' = 'open'
  /** The result, or the reason for the failure. */
  outcome: unknown = undefined
  resultBytes = 0
  /** The worker that has the task, or that has settled it. */
  peer: TaskPeer | null = null

  /** How many workers were lost with the task, and how many of them had no other task. */
  losses = 0
  soleLosses = 0

  /** The list in which the task waits, or the batch in which a worker has it. */
  place: TaskPlace | null = null
  /** Its neighbours in a `TaskList`. */
  previous: Task | null = null
  next: Task | null = null
  /** Its position among the open tasks of its `Backlog`. */
  position = 0

  constructor(owner: TaskOwner, index: number | undefined, payload = NO_PAYLOAD) {
    this.owner = owner
    this.index = index
    this.payload = payload
    this.itemBytes = payload.size
  }

  get isOpen(): boolean {
    return this.status === 'open'
  }

  /** What errors call the task. */
  get name(): string {
    return this.index === undefined ? 'The task' : `Task ${this.index}`
  }

  settle(status: 'fulfilled' | 'rejected', outcome: unknown): void {
    this.status = status
    this.outcome = outcome
    if (this.payload.frames.length > 0) recycleSnapshot(this.payload)
    this.payload = NO_PAYLOAD
    this.owner.onSettled(this)
  }
}

/** Where an open task is. */
export interface TaskPlace {
  /** Called after the task has been cancelled. */
  withdraw(task: Task): void
}

export function describeWorker(peer: TaskPeer | null): string {
  return `the worker ${peer?.userId ? `${peer.userId} ` : ''}at ${peer?.address}`
}

/** Creates the error for a task whose handler has thrown. */
export function createTaskError(task: Task, error: WireError): CzmqError {
  const cause = new Error(error.message ?? '')
  cause.name = error.name ?? 'Error'
  cause.stack = error.stack ?? String(cause)
  if (error.code !== undefined && error.code !== null) Object.assign(cause, { code: error.code })

  const message = `${task.name} failed in ${describeWorker(task.peer)}: ${cause.message}`
  return new CzmqError('ERR_CZMQ_TASK', message, { cause, ...identify(task) })
}

/** Creates the error for a task that is not repeated again. */
export function createLossError(task: Task): CzmqError {
  const message =
    `${task.name} is not repeated again, because ${task.losses} workers were lost with it, last ` +
    `${describeWorker(task.peer)}. It may crash them, cause an invalid reply, or exceed a maxMessageSize`
  return new CzmqError('ERR_CZMQ_WORKER_LOST', message, identify(task))
}

/** Creates the error for a call that has waited too long for a task; undefined if `map` has none. */
export function createTimeoutError(task: Task | undefined, timeout: number): CzmqError {
  const problem = `EAGAIN: no result has arrived within ${timeout} ms`
  if (!task) return new CzmqError('EAGAIN', `${problem}. The input has yielded no further item`)
  const state = task.peer ? `is with ${describeWorker(task.peer)}` : 'is waiting for a worker'
  return new CzmqError('EAGAIN', `${problem}. ${task.name} ${state}`, identify(task))
}

function identify({ index, peer }: Task): { index?: number; peer?: TaskPeer } {
  return { ...(index !== undefined && { index }), ...(peer && { peer }) }
}
