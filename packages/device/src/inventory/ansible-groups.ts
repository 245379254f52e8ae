import { InvalidInventory } from '../target/errors.ts'
import { jumpIn } from './ansible-jump.ts'
import { isRecord } from './fields.ts'
import { mistake, type Row, type Source } from './source.ts'

type Values = Readonly<Record<string, unknown>>

interface Group {
  readonly hosts: Set<string>
  readonly children: Set<string>
  vars: Values
}

/** `[01:20]` or `[a:f]` in a name, with a step if there is a third number. */
const RANGE = /^(.*?)\[(\d+|[a-z]):(\d+|[a-z])(?::(\d+))?\](.*)$/i
const LARGEST_RANGE = 100_000
/** Variables with arguments of ssh, in the order in which Ansible gives them to it. */
const ARGUMENTS = ['ansible_ssh_args', 'ansible_ssh_common_args', 'ansible_ssh_extra_args']
const EVERYTHING = ['all', 'ungrouped']

/** Hosts in groups, which may have groups. What is said about a host counts more than what its groups say, and inner groups more than outer ones. */
export class Groups {
  readonly #groups = new Map<string, Group>()
  readonly #hosts = new Map<string, Values>()

  group(name: string): Group {
    const group = this.#groups.get(name) ?? { hosts: new Set(), children: new Set(), vars: {} }
    this.#groups.set(name, group)
    return group
  }

  /** @returns the names that `pattern` stands for. */
  add(group: string, pattern: string, values: Values = {}): string[] {
    const names = expand(pattern)
    for (const name of names) {
      this.group(group).hosts.add(name)
      this.#hosts.set(name, { ...this.#hosts.get(name), ...values })
    }
    return names
  }

  rows(source: Source, lineOf: (host: string) => number): Row[] {
    const ranks = this.#ranks(source)
    const parents = new Map<string, string[]>()
    const groupsOfHost = new Map<string, string[]>()
    for (const [name, { hosts, children }] of this.#groups) {
      for (const child of children) parents.set(child, [...(parents.get(child) ?? []), name])
      for (const host of hosts) groupsOfHost.set(host, [...(groupsOfHost.get(host) ?? []), name])
    }
    const withParents = (names: readonly string[]): Set<string> => {
      const all = new Set(['all', ...names])
      for (const name of all) for (const parent of parents.get(name) ?? []) all.add(parent)
      return all
    }
    return [...this.#hosts].map(([name, own]) => {
      const groups = [...withParents(groupsOfHost.get(name) ?? [])].sort(
        (one, other) => (ranks.get(one) ?? 0) - (ranks.get(other) ?? 0) || (one < other ? -1 : 1),
      )
      const values = Object.assign({}, ...groups.map((each) => this.#groups.get(each)?.vars), own)
      const line = lineOf(name)
      try {
        const shown = groups.filter((each) => !EVERYTHING.includes(each))
        return { fields: { ...fieldsOf(values), name, groups: shown }, line }
      } catch (error) {
        throw error instanceof InvalidInventory ? mistake(source, line, `${name}: ${error.message}`) : error
      }
    })
  }

  /** How deep each group is in others. */
  #ranks(source: Source): Map<string, number> {
    const ranks = new Map<string, number>([['all', -1]])
    const visit = (name: string, path: readonly string[]) => {
      if (path.includes(name)) throw mistake(source, 1, `the group ${name} contains itself`)
      if ((ranks.get(name) ?? -1) >= path.length) return
      if (name !== 'all') ranks.set(name, path.length)
      for (const child of this.#groups.get(name)?.children ?? []) visit(child, [...path, name])
    }
    for (const name of this.#groups.keys()) visit(name, [])
    return ranks
  }
}

/** Only variables with Ansible's prefix say how to log in: `port` may be that of a web server. */
function fieldsOf(values: Values): Values {
  const [own, data] = [true, false].map((isOwn) =>
    Object.fromEntries(Object.entries(values).filter(([name]) => /^ansible_/i.test(name) === isOwn)),
  )
  const args = ARGUMENTS.map((name) => values[name]).filter((each) => typeof each === 'string')
  // A group may have them also for hosts that are this machine
  const jump = values.ansible_connection === 'local' ? undefined : jumpIn(args.join(' '))
  return { ...own, ...(jump !== undefined && { jump }), data }
}

function expand(pattern: string): string[] {
  const [, before = '', from = '', to = '', step = '1', after = ''] = RANGE.exec(pattern) ?? []
  if (from === '') return [pattern]
  const isNumber = /^\d+$/.test(from)
  const [first, last] = [from, to].map((each) => (isNumber ? Number(each) : each.charCodeAt(0))) as [
    number,
    number,
  ]
  const by = Math.max(Number(step), 1)
  const count = Math.floor((last - first) / by) + 1
  const ends = expand(after)
  if (!(count >= 1 && count * ends.length <= LARGEST_RANGE))
    throw new RangeError('a range in a name is empty or too large')
  return Array.from({ length: count }, (_, index) => first + index * by).flatMap((each) => {
    const part = isNumber ? String(each).padStart(from.length, '0') : String.fromCharCode(each)
    return ends.map((end) => `${before}${part}${end}`)
  })
}

/** The groups of an inventory of Ansible in YAML, or as `ansible-inventory --list` prints it; null if it is something else. */
export function groupsOf(content: Values): Groups | null {
  const isGroup = (value: unknown) =>
    isRecord(value) && ['hosts', 'children'].some((key) => typeof value[key] === 'object')
  if (!Object.values(content).some(isGroup)) return null
  const groups = new Groups()
  const { _meta: meta, ...all } = content
  const known = isRecord(meta) && isRecord(meta.hostvars) ? meta.hostvars : {}
  const read = (name: string, value: unknown) => {
    const { hosts, children, vars } = isRecord(value) ? value : {}
    const group = groups.group(name)
    if (isRecord(vars)) group.vars = { ...group.vars, ...vars }
    for (const [host, values] of entriesOf(hosts))
      groups.add(name, host, { ...recordOf(known[host]), ...recordOf(values) })
    for (const [child, values] of entriesOf(children)) {
      group.children.add(child)
      read(child, values)
    }
  }
  for (const [name, value] of Object.entries(all)) read(name, value)
  return groups
}

/** Names alone, or names with something. */
function entriesOf(value: unknown): [string, unknown][] {
  if (Array.isArray(value)) return value.map((name) => [String(name), null])
  return isRecord(value) ? Object.entries(value) : []
}

function recordOf(value: unknown): Values {
  return isRecord(value) ? value : {}
}
