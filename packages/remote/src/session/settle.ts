import { Decoder } from '../protocol/decoder.ts'
import { decodeCallError } from '../protocol/error-codec.ts'
import type { Packet } from '../protocol/messages.ts'
import type { References } from '../protocol/type-codecs.ts'
import type { PendingCall } from './pending-calls.ts'
import { decodeAnnotations } from './reply-annotations.ts'
import { Inflow } from './streams/inflow.ts'

/** Settles a call with its response. */
export function settleCall(
  pending: PendingCall,
  { header, attachments }: Packet,
  references: References,
): void {
  const { result } = header
  if (header.code === 0 && header.extensions === undefined && typeof result !== 'object') {
    pending.resolve(result)
    return
  }
  try {
    const decoder = new Decoder(attachments, references)
    const decode = (data: unknown): unknown => decoder.decode(data)
    const annotations = pending.annotated && decodeAnnotations(header, decode)
    if (annotations) pending.annotated?.(annotations)
    if (header.code === 0) pending.resolve(applyStreamOptions(decode(result), pending))
    else pending.reject(decodeCallError(header, decode))
  } catch (error) {
    pending.reject(error)
  }
}

/** Applies a call's options to the stream that it returns. */
function applyStreamOptions(value: unknown, { ahead, signal, annotated }: PendingCall): unknown {
  if (!(value instanceof Inflow)) return value
  if (ahead !== undefined) value.limitPrefetch(ahead)
  if (signal) value.setSignal(signal)
  value.annotated = annotated
  return value
}
