import { ok } from 'node:assert/strict'

/** The platforms that the model supports. */
export type Platform = 'ios' | 'nxos' | 'eos'

/** The lines of a block, each with the lines below it. */
type Block = Map<string, Block>

const TOP_BLOCK = /^(interface|vlan|line|router|policy-map|aaa group|ip access-list) /
const SINGLE_VALUED_LINE =
  /^(hostname|description|name|mtu|vrf (forwarding |member )?|ip access-group|banner motd|enable secret( level \d+)?|ip address(?!.*secondary)|neighbor \S+ (remote-as|description)|username \S+ (secret|autocommand))/
/** Matches lines whose order matters, and identifies their list. */
const ORDERED_LINE = /^(ip as-path access-list \S+|access-list \d+|class|server|(?=(permit|deny) ))/

/**
 * A model of how the Cisco and Arista CLIs change a configuration, written from their manuals and
 * independently of the grammars. It ignores indentation, and throws if a device would refuse a line or the
 * line would do harm.
 */
export class IosModel {
  readonly #platform: Platform
  readonly #root: Block = new Map([1, 2].map((port) => [`interface Ethernet${port}`, new Map()]))
  /** The open blocks. A range opens several at once. */
  #open: { line: string; blocks: Block[] }[] = []
  /** The lines that `no` has removed since the configuration was loaded. */
  readonly removed: string[] = []

  constructor(platform: Platform, configuration: string) {
    this.#platform = platform
    this.type(configuration.split('\n'))
  }

  type(lines: readonly string[]): void {
    const rest = lines.values()
    for (const line of rest) {
      const text = [line.trim()]
      const end = /^banner motd/.test(line) && (this.#platform === 'eos' ? 'EOF' : line.slice(12))
      while (end && text.at(-1) !== end) text.push(rest.next().value ?? end)
      this.#command(text.join('\n'))
      this.#checkUses()
    }
    ok(this.#open.length === 0 || this.#open[0]?.line.startsWith('vlan'), 'a block is left open')
    this.#open = []
  }

  #command(line: string): void {
    if (line === 'exit') return void ok(this.#open.pop(), 'exit leaves the configuration mode')
    // A line that the current mode does not know is tried in the parent mode
    if (this.#open[0]?.line.startsWith('vlan') && !/^(no )?name\b/.test(line)) this.#open = []
    const { line: mode = '', blocks = [this.#root] } = this.#open.at(-1) ?? {}
    const lines = expandRanges(line)
    if (mode === '' ? TOP_BLOCK.test(line) : /^(class|address-family) /.test(line)) {
      const entered = blocks.flatMap((block) => lines.map((each) => block.get(each) ?? add(block, each)))
      return void this.#open.push({ line, blocks: entered })
    }
    for (const block of blocks)
      for (const each of lines)
        if (each.startsWith('no ')) this.#remove(block, each.slice(3))
        else this.#set(block, each)
  }

  #set(block: Block, line: string): void {
    const setting = (each: string) => SINGLE_VALUED_LINE.exec(each)?.[0]
    if (block.has(line)) return
    if (line.startsWith('vrf ')) drop(block, (each) => each.startsWith('ip address'))
    if (line.endsWith('secondary'))
      ok(
        [...block.keys()].some((each) => setting(each) === 'ip address'),
        'no first address',
      )
    if (setting(line)) drop(block, (each) => setting(each) === setting(line))
    add(block, line)
  }

  #remove(block: Block, line: string): void {
    ok(!/^(interface Ethernet|line |vlan 1$)/.test(line), `${line} cannot be removed`)
    this.removed.push(line)
    // These remove more than they name
    const start = /^(access-list \d+|ip as-path access-list \S+|username \S+)/.exec(line)?.[0] ?? line
    const isMeant = (each: string) =>
      start === 'enable secret'
        ? /^enable secret \d/.test(each)
        : each === start || /^\s/.test(each.startsWith(start) ? each.slice(start.length) : '')
    const count = drop(block, isMeant)
    ok(count > 0 || /^ip (address|http server)/.test(line), `there is no ${line}`)
    if (/^neighbor \S+$/.test(line)) for (const inner of block.values()) drop(inner, isMeant)
    if (line.startsWith('vrf ')) drop(block, (each) => each.startsWith('ip address'))
  }

  /** Checks that every applied access list is defined, because an undefined one permits everything. */
  #checkUses(): void {
    for (const block of this.#root.values())
      for (const line of block.keys()) {
        const [, name] = /^ip access-group (\S+)/.exec(line) ?? []
        ok(name === undefined || this.#root.has(`ip access-list ${name}`), `${name} is used but not defined`)
      }
  }

  /** A canonical form of the configuration, for comparison. */
  get state(): string[] {
    return renderBlock(this.#root).filter((line) => !/^(line vty \d+|vlan 1)$/.test(line))
  }
}

function add(block: Block, line: string): Block {
  const inner: Block = new Map()
  block.set(line, inner)
  return inner
}

function drop(block: Block, isMeant: (line: string) => boolean): number {
  return [...block.keys()].filter((line) => isMeant(line) && block.delete(line)).length
}

function expandRanges(line: string): string[] {
  const [, start, numbers = ''] = /^((?:no )?(?:vlan|line vty) )([\d, -]+)$/.exec(line) ?? []
  if (start === undefined) return [line]
  return numbers.split(',').flatMap((part) => {
    const [first = 0, last = first] = part.split(/[ -]/).map(Number)
    return Array.from({ length: last - first + 1 }, (_, index) => `${start}${first + index}`)
  })
}

function renderBlock(block: Block): string[] {
  const place = (line: string) => ORDERED_LINE.exec(line)?.[0] ?? line
  return [...block]
    .sort(([a], [b]) => Number(place(a) > place(b)) - Number(place(a) < place(b)))
    .flatMap(([line, inner]) => [line, ...renderBlock(inner).map((each) => `${line} > ${each}`)])
}
