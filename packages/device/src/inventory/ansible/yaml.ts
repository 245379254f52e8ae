import { fieldOf, isSecretName } from '../fields.ts'
import { inventoryError, type Warn } from '../source.ts'
import { asRecord, isRecord, type Values } from '../values.ts'
import type { Yaml } from '../yaml.ts'
import type { Group, Groups } from './groups.ts'

export const DYNAMIC_INVENTORY_MESSAGE =
  'this is a dynamic inventory. Save its hosts first: ansible-inventory -i FILE --list > hosts.json'

/** Returns whether a file defines Ansible groups or configures an Ansible plugin. */
export function isAnsible(yaml: Yaml): boolean {
  const content = asRecord(yaml.content({ onDuplicateKey: () => {} }))
  const isGroup = (value: unknown) =>
    isRecord(value) &&
    (typeof value.hosts === 'string' || ['hosts', 'children'].some((key) => typeof value[key] === 'object'))
  return typeof content.plugin === 'string' || Object.values(content).some(isGroup)
}

/** Returns a file's content as Ansible reads it, which is as YAML 1.1. */
export function readAnsibleContent(yaml: Yaml, warn: Warn): Values {
  const onDuplicateKey = (key: string, line: number) =>
    warn({ file: yaml.file, line }, `${JSON.stringify(key)} appears twice; the last value is used`)
  const content = yaml.content({ convertPlainScalar, onDuplicateKey }) ?? {}
  if (!isRecord(content)) throw inventoryError(yaml, 1, 'the file does not contain an object')
  return content
}

/**
 * Converts an unquoted scalar. Dates and base-60 numbers stay strings, so that the community 65000:10 does
 * not become 3900010.
 */
function convertPlainScalar(text: string, standard: unknown, key: string): unknown {
  if (/^ansible_/.test(key) && fieldOf(key) !== null) return text
  if (/^(yes|Yes|YES|true|True|TRUE|on|On|ON)$/.test(text)) return true
  if (/^(no|No|NO|false|False|FALSE|off|Off|OFF)$/.test(text)) return false
  // The password 0123 must not become the octal number 83
  if (isSecretName(key)) return text
  const [, sign, digits = ''] = /^([-+]?)(\d.*)$/.exec(text) ?? []
  const bare = digits.replaceAll('_', '').replace(/^0(?=[0-7]+$)/, '0o')
  const isInteger = /^(0|[1-9]\d*|0x[\da-fA-F]+|0b[01]+)$/.test(bare) || /^0[0-7_]+$/.test(digits)
  if (isInteger) return Number.isSafeInteger(Number(bare)) ? Number(bare) * (sign === '-' ? -1 : 1) : text
  if (/^\d+\.\d*([eE][-+]\d+)?$/.test(bare)) return Number(`${sign}${bare}`)
  // Keep a value like 12e3 as a string: it is more likely a serial number than a JSON number with an exponent
  return typeof standard === 'number' && digits === '' ? standard : text
}

/** Reads an Ansible inventory in YAML, or the output of `ansible-inventory --list`. */
export function readYaml(yaml: Yaml, groups: Groups, warn: Warn): void {
  const content = readAnsibleContent(yaml, warn)
  if (typeof content.plugin === 'string')
    throw inventoryError(yaml, yaml.lineOf(content, 'plugin'), DYNAMIC_INVENTORY_MESSAGE)

  const known = asRecord(asRecord(content._meta).hostvars)
  groups.isFlattened ||= '_meta' in content
  const at = (parent: unknown, key: string | number) => ({ file: yaml.file, line: yaml.lineOf(parent, key) })

  const addHosts = (group: Group, hosts: unknown) => {
    for (const { name, value, key } of toEntries(hosts)) {
      if (value !== null && !isRecord(value))
        throw inventoryError(
          yaml,
          yaml.lineOf(hosts, key),
          `${JSON.stringify(name)} is not an object with the variables of a host`,
        )
      groups.add(group, name, { values: { ...asRecord(known[name]), ...value }, at: at(hosts, key) })
    }
  }

  const read = (all: unknown, parent: Group | null) => {
    for (const { name, value, key } of toEntries(all)) {
      if (name === '_meta') continue
      const group = groups.group(name, at(all, key))
      if (parent) group.parents.add(parent)
      // Inventory scripts may print a group as a list of its hosts
      if (Array.isArray(value)) addHosts(group, value)
      else if (value !== null && !isRecord(value))
        warn(at(all, key), `${JSON.stringify(name)} is not a group, and is left out`)

      for (const [part, inner] of Object.entries(asRecord(value)))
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

/** Converts a single name, a list of names, or an object into a list of entries. */
function toEntries(all: unknown): { name: string; value: unknown; key: string | number }[] {
  if (isRecord(all)) return Object.entries(all).map(([name, value]) => ({ name, value, key: name }))
  return [all ?? []].flat().map((name, key) => ({ name: String(name), value: null, key }))
}
