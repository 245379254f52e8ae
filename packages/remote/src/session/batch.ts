import { BadRequest } from '../common/errors.ts'
import { isThenable } from '../common/thenable.ts'
import { errorToJson, type Stacks, safeToString } from '../protocol/error-codec.ts'
import type { Header } from '../protocol/messages.ts'
import type { MethodTraits } from './incoming-call.ts'
import { isSendable } from './references/by-reference.ts'
import { keepScope } from './references/reference-table.ts'
import type { ServedCall } from './served-call.ts'

/** The outcome of one call in a batch. */
type BatchOutcome = { value: unknown } | { failure: object }

/** Executes the individual calls of a batch. */
export interface CallExecutor {
  readonly host: { readonly stacks: Stacks; getTraits(interfaceName: string, method: string): MethodTraits }
  /** Executes a call, and returns its result or a promise of it. */
  execute(served: ServedCall): unknown
  /** Executes a one-way call. */
  cast(header: Header, attachments: Buffer[]): void
  /** Ends a call that has failed. Emits a warning if its method never ran, and no caller waits. */
  failCall(served: ServedCall, error: unknown): void
  /** Releases the references in the arguments of skipped calls. */
  releaseUnusedReferences(calls: unknown): void
}

/** Executes the calls of a batch in order. Returns their outcomes, or a promise of them. */
export function executeBatch(
  served: ServedCall,
  executor: CallExecutor,
): BatchOutcome[] | Promise<BatchOutcome[]> {
  const { calls, stop } = served.header
  if (!Array.isArray(calls)) throw new BadRequest('The batch has no array of calls')
  // From here on, each call of the batch takes care of its own arguments
  served.isDecoded = true
  const entries: BatchOutcome[] = []
  for (let index = 0; index < calls.length; index++) {
    const entry = executeBatchCall(served, calls[index], executor)
    if (entry instanceof Promise) return continueBatch(served, entries, entry, executor)
    entries.push(entry)
    if ('failure' in entry && stop !== false) break
  }
  executor.releaseUnusedReferences(calls.slice(entries.length))
  return entries
}

/** Continues a batch after one of its calls has returned a promise. */
async function continueBatch(
  served: ServedCall,
  entries: BatchOutcome[],
  first: Promise<BatchOutcome>,
  executor: CallExecutor,
): Promise<BatchOutcome[]> {
  const calls = served.header.calls as unknown[]
  let entry = await first
  for (;;) {
    entries.push(entry)
    if (entries.length === calls.length) return entries
    if ('failure' in entry && served.header.stop !== false) {
      executor.releaseUnusedReferences(calls.slice(entries.length))
      return entries
    }
    entry = await executeBatchCall(served, calls[entries.length], executor)
  }
}

function executeBatchCall(
  batch: ServedCall,
  each: unknown,
  executor: CallExecutor,
): BatchOutcome | Promise<BatchOutcome> {
  const { header, attachments, context } = batch
  const { interface: name = header.interface, object = header.object } = (each ?? {}) as Header
  const { on = header.on, method, args } = (each ?? {}) as Header
  const { within, extensions } = header
  const callHeader = { interface: name, object, on, method, args, within, extensions }
  const served = batch.createPart(callHeader)
  const toFailure = (error: unknown): BatchOutcome => {
    executor.failCall(served, error)
    // Leave the error's data unencoded for now. It is encoded later, together with the whole reply
    return { failure: errorToJson(error, executor.host.stacks, sendableOrString) }
  }
  const toSuccess = (value: unknown): BatchOutcome => {
    keepScope(value, context.scope)
    served.keepResult(value)
    return { value }
  }
  try {
    context.checkWanted()
    if (executor.host.getTraits(String(name), String(method)).oneway) {
      executor.cast(callHeader, attachments)
      return { value: undefined }
    }
    const result = executor.execute(served)
    return isThenable(result) ? Promise.resolve(result).then(toSuccess, toFailure) : toSuccess(result)
  } catch (error) {
    return toFailure(error)
  }
}

/** Converts error data that cannot be sent to a string, so that it does not make the whole reply fail. */
const sendableOrString = (data: unknown): unknown => (isSendable(data) ? data : safeToString(data))
