import type { Scalar, YAMLMap } from 'yaml'
import { type Groups, groupsOf } from './ansible-groups.ts'
import { fieldOf, isRecord, isSecretName } from './fields.ts'
import { mistake, type Row, type Source } from './source.ts'

/** What the codes of the parser mean. Its own messages may quote the file, and so its passwords. */
const CAUSES: Readonly<Record<string, string>> = {
  TAB_AS_INDENT: 'the line is indented by a tab. Use spaces',
  BAD_INDENT: 'the line is not indented like those that it belongs to, or a bracket is not closed',
  BAD_SCALAR_START: 'a value that begins with @, ` or % must be in quotes',
  BLOCK_AS_IMPLICIT_KEY: 'a value with a colon and a space in it must be in quotes',
  MISSING_CHAR: 'a quote, bracket, comma or colon is missing',
  MULTIPLE_DOCS: 'the file has several documents. Only one is allowed',
  TAG_RESOLVE_FAILED: 'a value that begins with ! must be in quotes',
}
/** Ansible's own, which mark text. */
const TAGS = /^!(vault|unsafe)\b/

/** A list of devices, an object of them by their names, or an inventory of Ansible; in YAML or JSON. */
export async function readYaml(source: Source): Promise<Row[]> {
  // Programs without such a file do not load it
  const { isMap, isPair, isScalar, isSeq, LineCounter, parseDocument, visit } = await import('yaml')
  const lineCounter = new LineCounter()
  // The parser's own search for keys that are there twice takes quadratic time
  const options = { lineCounter, merge: true, prettyErrors: false, uniqueKeys: false }
  const document = parseDocument(source.text, options)
  const lineOf = (node: unknown) =>
    isScalar(node) || isMap(node) || isSeq(node) ? lineCounter.linePos(node.range?.[0] ?? 0).line : 1
  const tagged = document.warnings.filter(({ pos }) => !TAGS.test(source.text.slice(pos[0], pos[0] + 8)))
  const [error] = [...document.errors, ...tagged]
  if (error) {
    const { line } = lineCounter.linePos(error.pos[0])
    throw mistake(source, line, causeOf(error.code, source.text.split('\n')[line - 1] ?? ''))
  }

  const lines = new Map<string, number>()
  const checkMap = (map: YAMLMap, parent: unknown) => {
    const isSecret = isPair(parent) && isScalar(parent.key) && isSecretName(String(parent.key.value))
    const names = new Set<string>()
    for (const { key, value } of map.items) {
      if (!isScalar(key) || typeof key.value === 'symbol') continue
      const name = textOf(key)
      key.value = name
      if (names.has(name)) throw mistake(source, lineOf(key), `${JSON.stringify(name)} appears twice`)
      names.add(name)
      if (!lines.has(name)) lines.set(name, lineOf(key))
      if (!isScalar(value)) continue
      if (value.anchor && value.value === null)
        throw mistake(source, lineOf(value), 'a value that begins with & must be in quotes')
      // A password 0123 is not the number 123
      if (value.value !== null && (isSecret || fieldOf(name) !== null || isSecretName(name)))
        value.value = textOf(value)
    }
  }
  const anchors = new Set<string | undefined>()
  visit(document, { Value: (_, { anchor }) => void anchors.add(anchor) })
  visit(document, {
    Map: (_, map, path) => checkMap(map, path.at(-1)),
    Alias: (_, alias) => {
      if (anchors.has(alias.source)) return
      const line = lineCounter.linePos(alias.range?.[0] ?? 0).line
      throw mistake(
        source,
        line,
        'a value that begins with * must be in quotes, unless it repeats one with &',
      )
    },
  })
  const content = contentOf(() => document.toJS(), source)
  const items = isSeq(document.contents) ? document.contents.items.map(lineOf) : []
  return rowsOf(content, source, (at) => (typeof at === 'number' ? items[at] : lines.get(at)) ?? 1)
}

function causeOf(code: string, line: string): string {
  if (line.includes('\u00a0'))
    return 'the line has a no-break space, perhaps from a web page. Replace it by a usual one'
  return CAUSES[/^ *\t/.test(line) ? 'TAB_AS_INDENT' : code] ?? 'the line is not valid YAML'
}

function textOf({ source, value, type }: Scalar): string {
  return type === 'PLAIN' && source !== undefined ? source : String(value)
}

function contentOf(read: () => unknown, source: Source): unknown {
  try {
    return read()
  } catch {
    throw mistake(source, 1, 'its aliases (*name) repeat too much, or come before what they repeat')
  }
}

function ansibleGroups(content: Readonly<Record<string, unknown>>, source: Source): Groups | null {
  try {
    return groupsOf(content)
  } catch (error) {
    throw mistake(source, 1, error instanceof Error ? error.message : String(error))
  }
}

function rowsOf(content: unknown, source: Source, lineOf: (at: string | number) => number): Row[] {
  if (Array.isArray(content))
    return content.map((each, index) => {
      const line = lineOf(index)
      if (isRecord(each)) return { fields: each, line }
      if (typeof each === 'string') return { fields: { url: each }, line }
      throw mistake(source, line, 'the item is neither an object nor a URL')
    })
  if (!isRecord(content)) throw mistake(source, 1, 'the file has neither a list of devices nor an object')
  const groups = ansibleGroups(content, source)
  if (groups) return groups.rows(source, lineOf)
  return Object.entries(content).map(([name, fields]) => {
    const line = lineOf(name)
    if (isRecord(fields)) return { fields: { name, ...fields }, line }
    if (fields === null) return { fields: { name }, line }
    throw mistake(source, line, `${JSON.stringify(name)} is not an object with the fields of a device`)
  })
}
