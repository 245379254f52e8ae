import type { Header } from '../protocol/messages.ts'

export type Annotations = Readonly<Record<string, unknown>>

/**
 * Decodes the annotations in the header of a reply, an ITEM or an END. In an ITEM, they belong to the
 * message's first item.
 */
export function decodeAnnotations(
  { extensions }: Header,
  decode: (data: unknown) => unknown,
): Annotations | undefined {
  const { annotations } = (extensions ?? {}) as Header
  return typeof annotations === 'object' && annotations !== null
    ? (decode(annotations) as Annotations)
    : undefined
}
