import type { Value } from './template.ts'

/**
 * One value in a row. A `List` value is an array, whose items are objects if its pattern has named groups.
 */
export type Cell = string | (string | Record<string, string>)[]
/** A parsed row, keyed by the template's value names in lower case. */
export type Row = Record<string, Cell>

/** The state of one template value during parsing. */
export class Column {
  /** The property name in rows. */
  readonly key: string
  readonly #value: Value
  readonly #isList: boolean
  readonly #fillsDown: boolean
  readonly #fillsUp: boolean
  readonly #isRequired: boolean
  /**
   * Whether `Required` applies to the whole list, which must be non-empty, or only to the last match. The
   * order of the options decides: `List,Required` means the list, and `Required,List` the last match.
   */
  readonly #needsList: boolean
  /** The last match; null if there is none. */
  #text: string | null = null
  #list: Exclude<Cell, string> = []

  constructor(value: Value) {
    const { name, options } = value
    this.key = name.toLowerCase()
    this.#value = value
    this.#isList = options.includes('List')
    this.#fillsDown = options.includes('Filldown')
    this.#fillsUp = options.includes('Fillup')
    this.#isRequired = options.includes('Required')
    this.#needsList = this.#isList && options.indexOf('List') < options.indexOf('Required')
  }

  get isMissing(): boolean {
    return this.#isRequired && (this.#needsList ? this.#list.length === 0 : !this.#text)
  }

  get isEmpty(): boolean {
    return this.#isList ? this.#list.length === 0 : this.#text === null
  }

  get cell(): Cell {
    return this.#isList ? [...this.#list] : (this.#text ?? '')
  }

  /** Stores a rule's match. With `Fillup`, also fills this column in the preceding empty `rows`. */
  assign(groups: Record<string, string | undefined> = {}, rows: readonly Row[]): void {
    this.#text = groups[this.#value.name] ?? null
    if (this.#isList) this.#list.push(this.#toListItem(this.#text))
    if (!this.#fillsUp || !this.#text) return
    for (let index = rows.length - 1; index >= 0; index--) {
      const row = rows[index]
      if (!row || row[this.key]?.length) return
      row[this.key] = this.#isList ? [this.#toListItem(this.#text)] : this.#text
    }
  }

  clear(): void {
    if (!this.#fillsDown) this.clearAll()
  }

  clearAll(): void {
    this.#text = null
    this.#list = []
  }

  #toListItem(text: string | null): string | Record<string, string> {
    if (text === null) return 'None'
    const { fields } = this.#value
    if (!fields) return text
    fields.lastIndex = 0
    const groups = fields.exec(text)?.groups
    return groups
      ? Object.fromEntries(Object.entries(groups).map(([name, part]) => [name, part ?? '']))
      : text
  }
}
