// Generates the tables of docs/guide/options.md from the doc comments of the options in src/sockets.

/** A property whose doc comment names the corresponding C option, or contains `C: none`. */
interface Option {
  /** The interface or class that declares it. */
  readonly owner: string
  readonly name: string
  readonly inC: string
  readonly meaning: string
}

/** Maps each options interface that many socket classes share to its section of the page. */
const SECTIONS: Readonly<Record<string, string>> = {
  GeneralOptions: 'All sockets',
  TransportOptions: 'All sockets: TCP and other transports',
  SecurityOptions: 'All sockets: security',
  ReadableOptions: 'Sockets that receive',
  WritableOptions: 'Sockets that send',
}
const SPECIFIC = 'Specific socket types'

const DECLARATION = /^export (?:interface|class) (\w+)([^{]*)\{(?:\}|.*?^\})/gms
const MEMBER =
  /\/\*\*((?:(?!\*\/).)*?)\* C: (`ZMQ_[^\n]*|none)(?:(?!\*\/).)*\*\/\s*(readonly |get )?(\w+)(:|\(\):)/gs

/**
 * Replaces the rows of the page's tables. `sources` is the text of all files that declare options or socket
 * classes.
 */
export function withOptionTables(page: string, sources: string): string {
  const options = optionsIn(sources)
  const rowsOf = (section: string): string[] =>
    options
      .filter(({ owner }) => (SECTIONS[owner] ?? SPECIFIC) === section)
      .map(({ owner, name, inC, meaning }) => {
        const classes = section === SPECIFIC ? [classesWith(owner, sources)] : []
        return `| ${[`\`${name}\``, ...classes, inC, meaning].join(' | ')} |\n`
      })
  return [...Object.values(SECTIONS), SPECIFIC].reduce(
    (text, each) => withRows(text, each, rowsOf(each)),
    page,
  )
}

function optionsIn(sources: string): Option[] {
  return [...sources.matchAll(DECLARATION)].flatMap(([body, owner = '']) =>
    [...body.matchAll(MEMBER)]
      .filter(([, , , modifier, , end]) => end === ':' || modifier === 'get ')
      .map(([, comment = '', inC = '', modifier, name = '']) => {
        const isReadOnly = modifier === 'readonly ' || (modifier === 'get ' && !body.includes(`set ${name}(`))
        return { owner, name, inC, meaning: `${isReadOnly ? 'Read only. ' : ''}${plain(comment)}` }
      }),
  )
}

function plain(comment: string): string {
  return comment
    .replace(/\s*\n\s*\*?/g, '')
    .replace(/\{@link\s+([\w.]+)\}/g, '`$1`')
    .trim()
}

/** Lists the classes that extend the interface `owner`, or `owner` itself if it is a class. */
function classesWith(owner: string, sources: string): string {
  const heirs = [...sources.matchAll(DECLARATION)]
    .filter(([, , parents = '']) => parents.split(/\W+/).includes(owner))
    .map(([, name]) => name)
  return (heirs.length > 0 ? heirs : [owner]).map((name) => `\`${name}\``).join(', ')
}

function withRows(page: string, section: string, rows: readonly string[]): string {
  const table = new RegExp(`(^## ${section}\\n[^#]*?^\\|---.*\\n)(?:\\|.*\\n)*`, 'm')
  if (!table.test(page)) throw new Error(`options.md has no table in the section "${section}"`)
  return page.replace(table, (_, head: string) => head + rows.join(''))
}
