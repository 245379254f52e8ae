import { Decoder } from '../protocol/decoder.ts'
import { thrownFromJson } from '../protocol/error-codec.ts'
import type { Packet } from '../protocol/messages.ts'
import type { References } from '../protocol/type-codecs.ts'
import type { Pending } from './pending-calls.ts'
import { annotationsIn } from './reply-annotations.ts'
import { Inflow } from './streams/inflow.ts'

/** Settles a call with its response. */
export function settle(pending: Pending, { header, attachments }: Packet, references: References): void {
  const { result } = header
  if (header.code === 0 && header.extensions === undefined && typeof result !== 'object') {
    pending.resolve(result)
    return
  }
  try {
    const decoder = new Decoder(attachments, references)
    const decode = (data: unknown): unknown => decoder.decode(data)
    const annotations = pending.annotated && annotationsIn(header, decode)
    if (annotations) pending.annotated?.(annotations)
    if (header.code === 0) pending.resolve(asWanted(decode(result), pending))
    else pending.reject(thrownFromJson(header, decode))
  } catch (error) {
    pending.reject(error)
  }
}

/** Applies a call's options to the stream that it returns. */
function asWanted(value: unknown, { ahead, signal, annotated }: Pending): unknown {
  if (!(value instanceof Inflow)) return value
  if (ahead !== undefined) value.limit(ahead)
  if (signal) value.heed(signal)
  value.annotated = annotated
  return value
}
