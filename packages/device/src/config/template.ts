import { basename, resolve } from 'node:path'
import { FileCache } from '../common/file-cache.ts'
import { InvalidTemplate } from '../target/errors.ts'
import { fill, type Value } from './fill.ts'
import { type Line, linesOf, type Slot } from './lines.ts'

/**
 * Matches `${name}`, or `$${`, which escapes a literal `${`. Any other "$" is literal, as in password hashes.
 */
const PLACE = /(\$\$\{)|\$\{([^}\n]*)(\}?)/g
const NAME = /^[\p{L}_][\p{L}\p{N}_.-]*$/u

const files = new FileCache(InvalidTemplate, read)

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
  const find = ({ name }: Slot) => values[Number(name.slice('value '.length)) - 1]
  return fill(linesOf(parts), find, 'The template')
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
  const filled = templateWith(file)
  return (values) => {
    const given = new Map<string, unknown>(Object.entries(values))
    return filled((name) => given.get(name))
  }
}

/** Like `template`, but the returned function takes a callback that looks up each value by name. */
export function templateWith(file: string): (find: (name: string) => unknown) => string[] {
  const path = resolve(file)
  files.get(path)
  return (find) => fill(files.get(path), ({ name }) => find(name), basename(path))
}

function read(text: string, file: string): readonly Line[] {
  const parts: (string | Slot)[] = []
  let end = 0
  for (const { 0: found, 1: escaped, 2: inner = '', 3: bracket, index } of text.matchAll(PLACE)) {
    parts.push(text.slice(end, index))
    end = index + found.length
    const name = inner.trim()
    if (escaped === undefined && (bracket === '' || !NAME.test(name))) {
      const line = text.slice(0, index).split(/\r\n?|\n/).length
      throw new InvalidTemplate(
        `${file}, line ${line}: ${found} is not a name in \${…}. For the text itself, write $\${`,
      )
    }
    parts.push(escaped === undefined ? { name } : '${')
  }
  return linesOf([...parts, text.slice(end)])
}
