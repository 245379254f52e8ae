import type { Alias, Node, Scalar, YAMLMap } from 'yaml'
import { fieldOf, isSecretName } from './fields.ts'
import { inventoryError, type Source } from './source.ts'
import { isRecord, Literal } from './values.ts'
import { checkSize } from './yaml-size.ts'

/**
 * Messages for the parser's error codes. The parser's own messages may quote the file, including its
 * passwords.
 */
const MESSAGE_BY_CODE: Readonly<Record<string, string>> = {
  TAB_AS_INDENT: 'the line is indented by a tab. Use spaces',
  BAD_INDENT: 'the indentation of the line is inconsistent, or a bracket is not closed',
  BAD_SCALAR_START: 'a value that begins with @, ` or % must be in quotes',
  BLOCK_AS_IMPLICIT_KEY: 'a value with a colon and a space in it must be in quotes',
  MISSING_CHAR: 'a quote, bracket, comma or colon is missing',
  MULTIPLE_DOCS: 'the file has several documents. Only one is allowed',
  TAG_RESOLVE_FAILED: 'a value that begins with ! must be in quotes',
}
/** Ansible's custom tags for strings. */
const ANSIBLE_TAGS = /^!(vault|unsafe)\b/
/** The limit on values, with all aliases expanded. */
const MAX_VALUES = 5_000_000
const MAX_DEPTH = 200

/** The hooks for the cases in which tools, such as Ansible and nornir, interpret YAML differently. */
export interface Dialect {
  /** Converts an unquoted, untagged scalar. `standard` is its value in YAML 1.2. */
  convertPlainScalar(text: string, standard: unknown, key: string): unknown
  /** Called for a duplicate key. Unless it throws, the last value wins. */
  onDuplicateKey(key: string, line: number): void
}

/** A parsed YAML or JSON file. */
export interface Yaml extends Source {
  /**
   * Converts the document to JavaScript values.
   *
   * @throws InvalidInventory if the content is invalid or too large
   */
  content(dialect?: Partial<Dialect>): unknown
  /** Returns the line of a key or item in an object or list that `content` returned. */
  lineOf(parent: unknown, key: string | number): number
}

type Library = typeof import('yaml')
type Lines = WeakMap<object, ReadonlyMap<string | number, number>>

/**
 * Parses a YAML or JSON file.
 *
 * @throws InvalidInventory if the file is malformed or too large
 */
export async function parseYaml(source: Source): Promise<Yaml> {
  checkSize(source)

  // Loaded on demand, so that programs without YAML files do not pay for it
  const library = await import('yaml')
  const lineCounter = new library.LineCounter()
  // `uniqueKeys` is off, because the parser's check takes quadratic time. `Converter` finds duplicate keys
  // instead
  const document = library.parseDocument(source.text, { lineCounter, prettyErrors: false, uniqueKeys: false })
  const lineAt = (offset = 0) => lineCounter.linePos(offset).line

  const tagged = document.warnings.filter(
    ({ pos }) => !ANSIBLE_TAGS.test(source.text.slice(pos[0], pos[0] + 8)),
  )
  const [error] = [...document.errors, ...tagged]
  if (error) {
    const line = lineAt(error.pos[0])
    throw inventoryError(
      source,
      line,
      describeParseError(error.code, source.text.split('\n')[line - 1] ?? ''),
    )
  }

  const lines: Lines = new WeakMap()
  const onDuplicateKey = (key: string, line: number) => {
    throw inventoryError(source, line, `${JSON.stringify(key)} appears twice`)
  }
  return {
    ...source,
    content: (dialect) =>
      new Converter({
        library,
        source,
        lines,
        lineAt,
        convertPlainScalar,
        onDuplicateKey,
        ...dialect,
      }).convert(document.contents, ''),
    lineOf: (parent, key) => lines.get(Object(parent))?.get(key) ?? 1,
  }
}

/** Keeps device fields and secrets as strings, so that the password 0123 does not become the number 123. */
function convertPlainScalar(text: string, standard: unknown, key: string): unknown {
  return fieldOf(key) !== null || isSecretName(key) ? text : standard
}

function describeParseError(code: string, line: string): string {
  if (line.includes('\u00a0'))
    return 'the line has a no-break space, perhaps from a web page. Replace it with a normal space'
  return MESSAGE_BY_CODE[/^ *\t/.test(line) ? 'TAB_AS_INDENT' : code] ?? 'the line is not valid YAML'
}

interface Context extends Dialect {
  readonly library: Library
  readonly source: Source
  readonly lines: Lines
  lineAt(offset?: number): number
}

/**
 * Converts YAML nodes to values in linear time, and limits the size of the result with all aliases expanded.
 * The library's own conversion only limits how often an anchor is used.
 */
class Converter {
  readonly #context: Context
  readonly #anchors = new Map<string, { node: Node; value: unknown; size: number }>()
  #size = 0
  #depth = 0
  #isUnsafe = false

  constructor(context: Context) {
    this.#context = context
  }

  convert(node: unknown, key: string): unknown {
    const { isAlias, isNode } = this.#context.library
    if (isAlias(node)) return this.#resolveAlias(node, key)
    if (!isNode(node)) return null
    const before = this.#size++
    const wasUnsafe = this.#isUnsafe
    this.#isUnsafe ||= node.tag === '!unsafe'
    if (++this.#depth > MAX_DEPTH) throw this.#errorAt(node, `values are nested more than ${MAX_DEPTH} deep`)
    const value = this.#convertNode(node, key)
    this.#depth--
    this.#isUnsafe = wasUnsafe
    if (node.anchor === undefined) return value
    if (value === null) throw this.#errorAt(node, 'a value that begins with & must be in quotes')
    this.#anchors.set(node.anchor, { node, value, size: this.#size - before })
    return value
  }

  #convertNode(node: Node, key: string): unknown {
    const { isMap, isScalar, isSeq } = this.#context.library
    if (isScalar(node)) return this.#convertScalar(node, key)
    if (isMap(node)) return this.#convertMap(node, key)
    if (!isSeq(node)) return null
    const list = node.items.map((each) => this.convert(each, isSecretName(key) ? key : ''))
    this.#context.lines.set(list, new Map(node.items.map((each, index) => [index, this.#lineOf(each)])))
    return list
  }

  #resolveAlias(alias: Alias, key: string): unknown {
    const found = this.#anchors.get(alias.source)
    if (found === undefined)
      throw this.#errorAt(
        alias,
        'a value that begins with * must be in quotes, unless it refers to an anchor (&name)',
      )
    this.#size += found.size
    if (this.#size > MAX_VALUES)
      throw this.#errorAt(
        alias,
        `its aliases (*name) expand to too many values. At most ${MAX_VALUES} values are allowed`,
      )
    return this.#context.library.isScalar(found.node) ? this.#convertScalar(found.node, key) : found.value
  }

  #convertScalar(node: Scalar, key: string): unknown {
    const { value, source = '', type, tag } = node
    // A no-break space after the colon turned a key and its value into one scalar
    if (type === 'PLAIN' && /^[\w-]+:\u00a0/.test(source))
      throw this.#errorAt(node, describeParseError('', source))
    if (this.#isUnsafe || tag === '!unsafe') return typeof value === 'string' ? new Literal(value) : value
    if (value === null || type !== 'PLAIN' || tag !== undefined)
      return typeof value === 'object' && value ? source : value
    return this.#context.convertPlainScalar(source, value, key)
  }

  #convertMap(map: YAMLMap, parent: string): unknown {
    const { isAlias, isScalar } = this.#context.library
    const values = new Map<string, unknown>()
    const lines = new Map<string, number>()
    for (const { key: written, value: node } of map.items) {
      const key = isAlias(written) ? this.#anchors.get(written.source)?.node : written
      if (!isScalar(key)) throw this.#errorAt(map, 'a value that begins with { must be in quotes')
      const name = key.type === 'PLAIN' ? (key.source ?? '') : String(key.value)
      const value = this.convert(node, isSecretName(parent) ? parent : name)
      if (name === '<<' && key.type === 'PLAIN') this.#merge(values, value, key)
      else {
        if (lines.has(name)) this.#context.onDuplicateKey(name, this.#lineOf(key))
        values.set(name, value)
        lines.set(name, this.#lineOf(key))
      }
    }

    const object = Object.fromEntries(values)
    this.#context.lines.set(object, lines)
    return object
  }

  #merge(values: Map<string, unknown>, others: unknown, key: Node): void {
    for (const other of [others].flat()) {
      if (!isRecord(other)) throw this.#errorAt(key, '<< must be followed by an object, or a list of objects')
      for (const [name, value] of Object.entries(other)) values.getOrInsert(name, value)
    }
  }

  #lineOf(node: unknown): number {
    return this.#context.lineAt(this.#context.library.isNode(node) ? node.range?.[0] : 0)
  }

  #errorAt(node: Node, cause: string): Error {
    return inventoryError(this.#context.source, this.#lineOf(node), cause)
  }
}
