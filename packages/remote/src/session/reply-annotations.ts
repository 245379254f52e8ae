import type { Header } from '../protocol/messages.ts'

export type Annotations = Readonly<Record<string, unknown>>

/** Decodes the annotations of a reply, of the first item in a message, or of the end of a stream. */
export function decodeAnnotations(
  { extensions }: Header,
  decode: (data: unknown) => unknown,
): Annotations | undefined {
  const { annotations } = (extensions ?? {}) as Header
  return typeof annotations === 'object' && annotations !== null
    ? (decode(annotations) as Annotations)
    : undefined
}
