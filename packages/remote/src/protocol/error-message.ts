import { Encoder } from './encoder.ts'
import { errorToJson, type Stacks, UNSENDABLE_ERROR } from './error-codec.ts'
import { type Command, type Frame, type Header, pack } from './messages.ts'
import type { References } from './type-codecs.ts'

/** How errors are encoded on a connection. */
interface FailureOptions {
  stacks: Stacks
  references: References
  /** Returns further header fields to send with the error. */
  extraFields?: ((encode: (data: unknown) => unknown) => Header) | undefined
}

/**
 * Creates the message for an error. It never throws, so the caller gets a reply even if the error cannot be
 * sent.
 */
export function packFailure(
  command: Command,
  header: Header,
  error: unknown,
  { stacks, references, extraFields }: FailureOptions,
): Frame[] {
  const encoder = new Encoder(references)
  const encode = (data: unknown): unknown => encoder.encodeOrText(data)
  const json = errorToJson(error, stacks, encode)
  try {
    return pack(command, { ...header, ...json, ...extraFields?.(encode) }, encoder.frames)
  } catch {
    return pack(command, { ...header, ...UNSENDABLE_ERROR })
  }
}
