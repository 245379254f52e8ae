/** The class `Lab` of `peer.py`. */
export interface Lab {
  add(a: number, b?: number | { b: number }): number
  echo(value: unknown): unknown
  show(...args: unknown[]): string
  /** Runs Python code, with `value` and `self` in scope. */
  run(code: string, value?: unknown): unknown
  count(): number
  wait(name: string): null
  items(to: number): AsyncIterable<number>
  note(text: string): void
  power: number
  /** A misspelt method that the Python class does not have. */
  ad(): void
}

export function createNestedList(levels: number): unknown {
  return levels === 0 ? 1 : [createNestedList(levels - 1)]
}

export async function collectItems<Item>(stream: AsyncIterable<Item>): Promise<Item[]> {
  const items: Item[] = []
  for await (const each of stream) items.push(each)
  return items
}
