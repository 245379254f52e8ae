import { fieldOf, isSecretName } from '../fields.ts'
import { mistake, type Warn } from '../source.ts'
import { isRecord, recordOf, type Values } from '../values.ts'
import type { Yaml } from '../yaml.ts'
import type { Group, Groups } from './groups.ts'

export const DYNAMIC =
  'this is a dynamic inventory. Save its hosts first: ansible-inventory -i FILE --list > hosts.json'

/** Whether a file has groups of Ansible, or configures one of its plugins. */
export function isAnsible(yaml: Yaml): boolean {
  const content = recordOf(yaml.content({ twice: () => {} }))
  const isGroup = (value: unknown) =>
    isRecord(value) &&
    (typeof value.hosts === 'string' || ['hosts', 'children'].some((key) => typeof value[key] === 'object'))
  return typeof content.plugin === 'string' || Object.values(content).some(isGroup)
}

/** The content of a file as Ansible reads it, which is YAML 1.1. */
export function ansibleContent(yaml: Yaml, warn: Warn): Values {
  const twice = (key: string, line: number) =>
    warn({ file: yaml.file, line }, `${JSON.stringify(key)} appears twice; the last one counts`)
  const content = yaml.content({ plain, twice }) ?? {}
  if (!isRecord(content)) throw mistake(yaml, 1, 'the file does not have an object')
  return content
}

/** Dates and numbers in base 60 stay strings: nobody means 3900010 by the community 65000:10. */
function plain(text: string, standard: unknown, key: string): unknown {
  if (/^ansible_/.test(key) && fieldOf(key) !== null) return text
  if (/^(yes|Yes|YES|true|True|TRUE|on|On|ON)$/.test(text)) return true
  if (/^(no|No|NO|false|False|FALSE|off|Off|OFF)$/.test(text)) return false
  // A password 0123 is not the number 83
  if (isSecretName(key)) return text
  const [, sign, digits = ''] = /^([-+]?)(\d.*)$/.exec(text) ?? []
  const bare = digits.replaceAll('_', '').replace(/^0(?=[0-7]+$)/, '0o')
  const isInteger = /^(0|[1-9]\d*|0x[\da-fA-F]+|0b[01]+)$/.test(bare) || /^0[0-7_]+$/.test(digits)
  if (isInteger) return Number.isSafeInteger(Number(bare)) ? Number(bare) * (sign === '-' ? -1 : 1) : text
  if (/^\d+\.\d*([eE][-+]\d+)?$/.test(bare)) return Number(`${sign}${bare}`)
  // JSON has exponents without a point, but they are rarer than serial numbers such as 12e3
  return typeof standard === 'number' && digits === '' ? standard : text
}

/** Reads an inventory of Ansible in YAML, or as `ansible-inventory --list` prints it. */
export function readYaml(yaml: Yaml, groups: Groups, warn: Warn): void {
  const content = ansibleContent(yaml, warn)
  if (typeof content.plugin === 'string') throw mistake(yaml, yaml.lineOf(content, 'plugin'), DYNAMIC)
  const known = recordOf(recordOf(content._meta).hostvars)
  groups.isFlattened ||= '_meta' in content
  const at = (parent: unknown, key: string | number) => ({ file: yaml.file, line: yaml.lineOf(parent, key) })
  const addHosts = (group: Group, hosts: unknown) => {
    for (const { name, value, key } of entriesOf(hosts)) {
      if (value !== null && !isRecord(value))
        throw mistake(
          yaml,
          yaml.lineOf(hosts, key),
          `${JSON.stringify(name)} is not an object with the variables of a host`,
        )
      groups.add(group, name, { values: { ...recordOf(known[name]), ...value }, at: at(hosts, key) })
    }
  }
  const read = (all: unknown, parent: Group | null) => {
    for (const { name, value, key } of entriesOf(all)) {
      if (name === '_meta') continue
      const group = groups.group(name, at(all, key))
      if (parent) group.parents.add(parent)
      // Scripts may print a group as a list of its hosts
      if (Array.isArray(value)) addHosts(group, value)
      else if (value !== null && !isRecord(value))
        warn(at(all, key), `${JSON.stringify(name)} is not a group, and is left out`)
      for (const [part, inner] of Object.entries(recordOf(value)))
        if (part === 'hosts') addHosts(group, inner)
        else if (part === 'children') read(inner, group)
        else if (part === 'vars' && (inner === null || isRecord(inner)))
          for (const variable of Object.entries(inner ?? {})) group.vars.set(...variable)
        else
          warn(
            at(value, part),
            `${JSON.stringify(part)} is left out: a group has only hosts, children and an object of vars`,
          )
    }
  }
  read(content, null)
}

/** One name, a list of names, or names with values. */
function entriesOf(all: unknown): { name: string; value: unknown; key: string | number }[] {
  if (isRecord(all)) return Object.entries(all).map(([name, value]) => ({ name, value, key: name }))
  return [all ?? []].flat().map((name, key) => ({ name: String(name), value: null, key }))
}
