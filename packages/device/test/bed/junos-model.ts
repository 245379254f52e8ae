import { ok } from 'node:assert/strict'

const SINGLE_VALUED_LINE = /^set .* (host-name|mtu|description|then) /
const ORDERED_LINE = /^set .*\b(term|import|authentication-order|name-server)(?= )/

/**
 * A model of how `set`, `delete` and `insert` change a Junos configuration. It throws if a device would
 * refuse a line.
 */
export class JunosModel {
  #lines: string[] = []

  constructor(configuration: string) {
    this.type(configuration.split('\n'))
  }

  type(lines: readonly string[]): void {
    for (const line of lines) {
      const [verb, path = ''] = line.split(/ (.*)/)
      if (verb !== 'set' && verb !== 'insert')
        ok(this.#lines.some(createPathMatcher(path)), `statement not found: ${line}`)
      if (verb === 'delete') this.#lines = this.#lines.filter((each) => !createPathMatcher(path)(each))
      else if (verb === 'activate') this.#lines = this.#lines.filter((each) => each !== `deactivate ${path}`)
      else if (verb === 'insert') this.#insert(path)
      else if (!this.#lines.includes(line)) {
        const setting = SINGLE_VALUED_LINE.exec(line)?.[0]
        this.#lines = [...this.#lines.filter((each) => !setting || !each.startsWith(setting)), line]
      }
      // An entry keeps its position as long as it exists, even if it is empty
      const term = /^set .* term \S+/.exec(line)?.[0]
      if (term && !this.#lines.includes(term)) this.#lines.push(term)
    }
  }

  #insert(command: string): void {
    const [, list, name, next] = /^(.* term) (\S+) before term (\S+)$/.exec(command) ?? []
    const [moved, other] = [`set ${list} ${name}`, `set ${list} ${next}`]
    ok(this.#lines.includes(moved) && this.#lines.includes(other), `statement not found: ${command}`)
    this.#lines = this.#lines.flatMap((each) =>
      each === moved ? [] : each === other ? [moved, other] : [each],
    )
  }

  /** A canonical form of the configuration, for comparison. */
  get state(): string[] {
    const place = (line: string) => (/ term \S+ /.test(line) ? line : (ORDERED_LINE.exec(line)?.[0] ?? line))
    return this.#lines.toSorted((a, b) => Number(place(a) > place(b)) - Number(place(a) < place(b)))
  }
}

function createPathMatcher(path: string): (line: string) => boolean {
  return (line) => `${line.slice(line.indexOf(' ') + 1)} `.startsWith(`${path} `)
}
