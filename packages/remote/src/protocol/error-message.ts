import { Encoder } from './encoder.ts'
import { errorToJson, type Stacks, UNTOLD } from './error-codec.ts'
import { type Command, type Frame, type Header, pack } from './messages.ts'
import type { References } from './type-codecs.ts'

/** How errors are encoded on a connection. */
interface FailureOptions {
  stacks: Stacks
  references: References
  /** Returns further header fields to send with the error. */
  along?: ((encode: (data: unknown) => unknown) => Header) | undefined
}

/**
 * Creates the message for an error. It never throws, so the caller gets a reply even if the error cannot be
 * sent.
 */
export function packFailure(
  command: Command,
  header: Header,
  error: unknown,
  { stacks, references, along }: FailureOptions,
): Frame[] {
  const encoder = new Encoder(references)
  const encode = (data: unknown): unknown => encoder.encodeOrText(data)
  const told = errorToJson(error, stacks, encode)
  try {
    return pack(command, { ...header, ...told, ...along?.(encode) }, encoder.frames)
  } catch {
    return pack(command, { ...header, ...UNTOLD })
  }
}
