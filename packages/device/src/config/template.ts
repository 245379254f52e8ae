import { basename, resolve } from 'node:path'
import { FileCache } from '../common/file-cache.ts'
import { InvalidTemplate } from '../target/errors.ts'
import { fill, type Value } from './fill.ts'
import { type Line, type Placeholder, toTemplateLines } from './lines.ts'

/**
 * Matches `${name}`, or `$${`, which escapes a literal `${`. Any other "$" is literal, as in password hashes.
 */
const PLACEHOLDER = /(\$\$\{)|\$\{([^}\n]*)(\}?)/g
const PLACEHOLDER_NAME = /^[\p{L}_][\p{L}\p{N}_.-]*$/u

const templateCache = new FileCache(InvalidTemplate, parseTemplate)

/**
 * A template tag that returns configuration lines, with their common indentation removed.
 *
 * @throws InvalidTemplate for a value with a line break or another control character
 * @example
 * const vlan = (id: number, name: string) => config`
 *   vlan ${id}
 *    name ${name}`
 */
export function config(text: TemplateStringsArray, ...values: Value[]): string[] {
  const parts = text.flatMap((each: string | undefined, index) => {
    if (each === undefined)
      throw new InvalidTemplate('The template has an invalid escape sequence. Write \\\\ for a backslash.')
    return index === 0 ? [each] : [{ name: `value ${index}` }, each]
  })
  const find = ({ name }: Placeholder) => values[Number(name.slice('value '.length)) - 1]
  return fill(toTemplateLines(parts), find, 'The template')
}

/**
 * Loads a template file, in which `${port}` stands for the value `port`. The file is read at once, and again
 * whenever it has changed.
 *
 * @throws InvalidTemplate if the file is unreadable or invalid. The returned function throws it for invalid
 *   or missing values.
 * @example
 * const access = template<{ port: string; vlan: number }>('access-port.txt')
 * await sw1.configure(access({ port: 'Gi0/1', vlan: 42 }))
 */
export function template<Values extends { readonly [Name in keyof Values]: Value }>(
  file: string,
): (values: Values) => string[] {
  const filled = loadTemplate(file)
  return (values) => {
    const given = new Map<string, unknown>(Object.entries(values))
    return filled((name) => given.get(name))
  }
}

/** Like `template`, but the returned function takes a callback that looks up each value by name. */
export function loadTemplate(file: string): (find: (name: string) => unknown) => string[] {
  const path = resolve(file)
  templateCache.get(path)
  return (find) => fill(templateCache.get(path), ({ name }) => find(name), basename(path))
}

function parseTemplate(text: string, file: string): readonly Line[] {
  const parts: (string | Placeholder)[] = []
  let end = 0
  for (const { 0: found, 1: escaped, 2: inner = '', 3: bracket, index } of text.matchAll(PLACEHOLDER)) {
    parts.push(text.slice(end, index))
    end = index + found.length
    const name = inner.trim()
    if (escaped === undefined && (bracket === '' || !PLACEHOLDER_NAME.test(name))) {
      const line = text.slice(0, index).split(/\r\n?|\n/).length
      throw new InvalidTemplate(
        `${file}, line ${line}: ${found} is not a name in \${…}. For the text itself, write $\${`,
      )
    }
    parts.push(escaped === undefined ? { name } : '${')
  }
  return toTemplateLines([...parts, text.slice(end)])
}
