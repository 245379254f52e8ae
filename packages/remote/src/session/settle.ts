import { CODES } from '../common/errors.ts'
import { Decoder } from '../protocol/decoder.ts'
import { decodeCallError } from '../protocol/error-codec.ts'
import type { Header, Packet } from '../protocol/messages.ts'
import { isRefusal } from '../protocol/received-errors.ts'
import type { PendingCall } from './pending-call.ts'
import { receiveFor, releaseReceived } from './references/received-references.ts'
import type { ReferenceTable } from './references/reference-table.ts'
import { decodeAnnotations } from './reply-annotations.ts'
import { Inflow, type InflowOwner } from './streams/inflow.ts'

/**
 * If all calls of a batch are refused, the batch is rejected with one error, so that it can be retried. This
 * table maps that error to the outcomes of the calls, which the caller receives if there is no retry.
 */
export const refusedBatches = new WeakMap<object, unknown>()

/** Settles a call with its response. Returns whether the call has succeeded. */
export function settleCall(
  pending: PendingCall,
  { header, attachments }: Packet,
  table: ReferenceTable,
): boolean {
  const { result } = header
  if (header.code === 0 && header.extensions === undefined && typeof result !== 'object') {
    pending.resolve(result)
    return true
  }

  let value: unknown
  try {
    const hasStreamOptions = pending.signal !== undefined || pending.ahead !== undefined
    const decoder = new Decoder(
      attachments,
      hasStreamOptions ? receiveFor(createOwner(pending), table) : table,
    )
    const decode = (data: unknown): unknown => decoder.decode(data)

    const annotations = pending.annotated && decodeAnnotations(header, decode)
    if (annotations) pending.annotated?.(annotations)
    if (header.code !== 0) {
      pending.reject(decodeCallError(header, decode))
      return false
    }

    value = decode(result)
    const refusal = pending.canRetry && pending.frames[1] === 'BATCH' ? findRefusal(value) : undefined
    if (refusal) pending.reject(refusal)
    else pending.resolve(applyStreamOptions(value, pending))
    return !refusal
  } catch (error) {
    // The decoder works in place, so an error can leave `result` partly decoded. Release its references,
    // whether they were decoded or not
    releaseReceived(value ?? result)
    if (value === undefined) table.releaseUnusedReferences(result)
    pending.reject(error)
    return false
  }
}

/**
 * Returns an `InflowOwner` that applies a call's `signal` and `ahead` options to each stream in its result. A
 * stream that is nested in an item of another stream gets only `signal`.
 */
function createOwner({ signal, ahead }: Pick<PendingCall, 'signal' | 'ahead'>): InflowOwner {
  return {
    adopt(inflow) {
      if (ahead !== undefined && Number.isInteger(ahead) && ahead >= 0) inflow.limitPrefetch(ahead)
      if (!signal) return
      inflow.owner = createOwner({ signal, ahead: undefined })
      inflow.setSignal(signal)
    },
  }
}

/**
 * If all calls of a batch were refused with `Moved`, returns the first error, so that the batch can be
 * retried.
 */
function findRefusal(outcomes: unknown): Error | undefined {
  if (!Array.isArray(outcomes) || outcomes.length === 0) return undefined
  const failureOf = (outcome: { failure?: Header } | null): Header | undefined => outcome?.failure
  if (!outcomes.every((each) => failureOf(each)?.code === CODES.MOVED)) return undefined
  const errors = outcomes.map((each) => decodeCallError(failureOf(each) ?? {}, (data) => data))
  if (!errors.every(isRefusal)) return undefined
  refusedBatches.set(errors[0] as Error, outcomes)
  return errors[0]
}

/** Applies a call's options to the stream that it returns. */
function applyStreamOptions(value: unknown, { ahead, annotated }: PendingCall): unknown {
  if (!(value instanceof Inflow)) return value
  if (ahead !== undefined) value.limitPrefetch(ahead)
  value.annotated = annotated
  return value
}
