import { Groups } from './ansible-groups.ts'
import { mistake, type Row, type Source } from './source.ts'
import { wordsOf } from './words.ts'

/** An inventory of Ansible in its own form: hosts below `[group]`, `[group:vars]` and `[group:children]`. */
export function readAnsible(source: Source): Row[] {
  const groups = new Groups()
  const lines = new Map<string, number>()
  let [name, kind] = ['ungrouped', 'hosts']
  for (const [index, text] of source.text.split('\n').entries()) {
    const content = text.trim()
    const fail = (cause: string) => mistake(source, index + 1, cause)
    if (/^([#;]|$)/.test(content)) continue
    const section = /^\[([^\]:]+)(?::(\w+))?\]\s*([#;].*)?$/.exec(content)
    if (section) {
      ;[name = '', kind = 'hosts'] = section.slice(1)
      if (!['hosts', 'vars', 'children'].includes(kind))
        throw fail(`the section is ${JSON.stringify(kind)}, not vars or children`)
      groups.group(name)
    } else if (kind === 'vars') {
      const [, key = '', value = ''] = /^([^=\s]+)\s*=\s*(.*)$/.exec(content) ?? []
      if (key === '') throw fail('a variable must be written as name=value')
      const group = groups.group(name)
      group.vars = { ...group.vars, [key]: unquoted(value, fail) }
    } else if (kind === 'children') groups.group(name).children.add(content.replace(/\s+[#;].*$/, ''))
    else
      for (const host of addHost(groups, name, content, fail))
        if (!lines.has(host)) lines.set(host, index + 1)
  }
  return groups.rows(source, (host) => lines.get(host) ?? 1)
}

function addHost(groups: Groups, group: string, content: string, fail: (cause: string) => Error): string[] {
  const words = wordsOf(content)
  if (words === null) throw fail('a quote is not closed')
  const [host = '', ...values] = words
  if (values.some((each) => !/^[^=]+=/.test(each)))
    throw fail('what follows the name of a host must be written as name=value, with quotes around spaces')
  // Colons in brackets belong to a range or an address
  const [, name = host, port] = /^((?:[^:[\]]|\[[^\]]*\])+):(\d+)$/.exec(host) ?? []
  const own = Object.fromEntries(
    values.map((each) => [each.slice(0, each.indexOf('=')), each.slice(each.indexOf('=') + 1)]),
  )
  try {
    return groups.add(group, name, { ...(port !== undefined && { ansible_port: port }), ...own })
  } catch (error) {
    throw fail(error instanceof Error ? error.message : String(error))
  }
}

function unquoted(value: string, fail: (cause: string) => Error): string {
  const [, , quoted] = /^(["'])(.*)\1\s*(#.*)?$/.exec(value) ?? []
  if (quoted === undefined && /\s#/.test(value))
    throw fail('a value with " #" in it must be in quotes. A comment needs a line of its own')
  return quoted ?? value
}
