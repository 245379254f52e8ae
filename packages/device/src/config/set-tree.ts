/** A word of `set` lines, with the words that follow it in any of them. */
export class SetNode {
  /** In the order of their first lines. */
  readonly children = new Map<string, SetNode>()
  /** The verbs of the lines that end here. */
  readonly verbs = new Set<string>()
  /** A `set` line ends here or below. */
  isSet = false

  add(verb: string, path: readonly string[]): void {
    let node: SetNode = this
    for (const word of path) {
      const next = node.children.get(word) ?? new SetNode()
      node.children.set(word, next)
      node = next
      node.isSet ||= verb === 'set'
    }
    node.verbs.add(verb)
  }

  /** The nodes for the words of a path, as far as they exist. */
  along(path: readonly string[]): SetNode[] {
    const nodes: SetNode[] = []
    for (const word of path) {
      const next = (nodes.at(-1) ?? this).children.get(word)
      if (next === undefined) break
      nodes.push(next)
    }
    return nodes
  }

  /** Does it have this line? */
  has(verb: string, path: readonly string[]): boolean {
    return this.along(path)[path.length - 1]?.verbs.has(verb) ?? false
  }

  /** The words that follow in `set` lines. */
  get names(): string[] {
    return [...this.children].flatMap(([name, { isSet }]) => (isSet ? [name] : []))
  }
}
