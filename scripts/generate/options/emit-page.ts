// Generates the tables of docs/guide/options.md from the doc comments of the options in src/sockets.

/** A property whose doc comment names the corresponding C option, or contains `C: none`. */
interface Option {
  /** The interface or class that declares it. */
  readonly owner: string
  readonly name: string
  readonly cName: string
  readonly meaning: string
}

/** Maps each shared options interface to its section of the page. */
const SECTIONS: Readonly<Record<string, string>> = {
  GeneralOptions: 'All sockets',
  TransportOptions: 'All sockets: TCP and other transports',
  SecurityOptions: 'All sockets: security',
  ReadableOptions: 'Sockets that receive',
  WritableOptions: 'Sockets that send',
}
const SPECIFIC_TYPES_SECTION = 'Specific socket types'

const DECLARATION_PATTERN = /^export (?:interface|class) (\w+)([^{]*)\{(?:\}|.*?^\})/gms
const MEMBER_PATTERN =
  /\/\*\*((?:(?!\*\/).)*?)\* C: (`ZMQ_[^\n]*|none)(?:(?!\*\/).)*\*\/\s*(readonly |get )?(\w+)(:|\(\):)/gs

/**
 * Replaces the rows of the page's tables. `sources` is the text of all files that declare options or socket
 * classes.
 */
export function replaceOptionTables(page: string, sources: string): string {
  const options = parseOptions(sources)
  const formatRows = (section: string): string[] =>
    options
      .filter(({ owner }) => (SECTIONS[owner] ?? SPECIFIC_TYPES_SECTION) === section)
      .map(({ owner, name, cName, meaning }) => {
        const classes = section === SPECIFIC_TYPES_SECTION ? [listClasses(owner, sources)] : []
        return `| ${[`\`${name}\``, ...classes, cName, meaning].join(' | ')} |\n`
      })
  return [...Object.values(SECTIONS), SPECIFIC_TYPES_SECTION].reduce(
    (text, each) => replaceRows(text, each, formatRows(each)),
    page,
  )
}

function parseOptions(sources: string): Option[] {
  return [...sources.matchAll(DECLARATION_PATTERN)].flatMap(([body, owner = '']) =>
    [...body.matchAll(MEMBER_PATTERN)]
      .filter(([, , , modifier, , end]) => end === ':' || modifier === 'get ')
      .map(([, comment = '', cName = '', modifier, name = '']) => {
        const isReadOnly = modifier === 'readonly ' || (modifier === 'get ' && !body.includes(`set ${name}(`))
        return { owner, name, cName, meaning: `${isReadOnly ? 'Read only. ' : ''}${toPlainText(comment)}` }
      }),
  )
}

/** Returns a comment's first paragraph. The details that follow it appear only in the reference. */
function toPlainText(comment: string): string {
  return comment
    .replace(/\n\s*\*\n.*/s, '')
    .replace(/\s*\n\s*\*?/g, '')
    .replace(/\{@link\s+([\w.]+)\}/g, '`$1`')
    .trim()
}

/** Lists the classes that extend the interface `owner`, or `owner` itself if it is a class. */
function listClasses(owner: string, sources: string): string {
  const subclasses = [...sources.matchAll(DECLARATION_PATTERN)]
    .filter(([, , parents = '']) => parents.split(/\W+/).includes(owner))
    .map(([, name]) => name)
  return (subclasses.length > 0 ? subclasses : [owner]).map((name) => `\`${name}\``).join(', ')
}

function replaceRows(page: string, section: string, rows: readonly string[]): string {
  const table = new RegExp(`(^## ${section}\\n[^#]*?^\\|---.*\\n)(?:\\|.*\\n)*`, 'm')
  if (!table.test(page)) throw new Error(`options.md has no table in the section "${section}"`)
  return page.replace(table, (_, head: string) => head + rows.join(''))
}
