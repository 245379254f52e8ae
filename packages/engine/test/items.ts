export const range = (length: number): number[] => Array.from({ length }, (_, index) => index)

export async function collect<T>(source: AsyncIterable<T>): Promise<T[]> {
  const found: T[] = []
  for await (const each of source) found.push(each)
  return found
}
