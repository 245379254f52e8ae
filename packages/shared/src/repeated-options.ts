/** Collects the values of a repeatable option of a command. */
export function collectValues(text: string, before: readonly string[] | undefined): string[] {
  return [...(before ?? []), text]
}
