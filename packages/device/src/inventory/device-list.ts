import { fieldOf } from './fields.ts'
import { inventoryError, type Row, type Warn } from './source.ts'
import { isRecord, type Values } from './values.ts'
import type { Yaml } from './yaml.ts'

/**
 * Reads devices from a list or from an object keyed by name, either of which may be under a single key such
 * as `devices`. As in netmiko's `.netmiko.yml`, a list of names in the object is a group.
 */
export function readDeviceList(yaml: Yaml, content: unknown, warn: Warn): Row[] {
  if (Array.isArray(content))
    return content.map((each, index) => itemToRow(yaml, each, yaml.lineOf(content, index)))
  if (!isRecord(content))
    throw inventoryError(yaml, 1, 'the file contains neither a list of devices nor an object')
  const entries = Object.entries(content).filter(([name]) => name !== '__meta__')
  const [first] = entries
  if (first && entries.length === 1 && hasDevices(...first)) return readDeviceList(yaml, first[1], warn)
  const groups = collectGroups(yaml, content, warn)
  return entries.flatMap(([name, fields]) => {
    const at = { file: yaml.file, line: yaml.lineOf(content, name) }
    if (isGroup(fields)) return []
    if (hasDevices(name, fields))
      throw inventoryError(
        at,
        at.line,
        `${JSON.stringify(name)} has devices below it, so it must be the only top-level key`,
      )
    if (fields !== null && !isRecord(fields))
      throw inventoryError(
        at,
        at.line,
        `${JSON.stringify(name)} is not an object with the fields of a device`,
      )

    const listed = groups.get(name)
    return [
      {
        ...at,
        fields: { name, ...fields, ...(listed && { groups: [fields?.groups ?? [], listed].flat() }) },
      },
    ]
  })
}

function itemToRow({ file }: Yaml, item: unknown, line: number): Row {
  if (isRecord(item)) return { fields: item, file, line }
  if (typeof item === 'string') return { fields: { url: item }, file, line }
  throw inventoryError({ file }, line, 'the item is neither an object nor a URL')
}

function isGroup(value: unknown): value is string[] {
  return Array.isArray(value) && value.every((each) => typeof each === 'string' || typeof each === 'number')
}

/** Returns whether a value holds several devices rather than the fields of one. */
function hasDevices(name: string, value: unknown): boolean {
  if (Array.isArray(value)) return name === 'devices' || value.some(isRecord)
  if (!isRecord(value) || Object.keys(value).some(isKeyOfDevice)) return false
  const isDevice = (each: unknown) => isRecord(each) && Object.keys(each).some(isKeyOfDevice)
  const values = Object.values(value)
  return (
    values.every((each) => each === null || isRecord(each)) && (name === 'devices' || values.some(isDevice))
  )
}

function isKeyOfDevice(key: string): boolean {
  return fieldOf(key) !== null || key === 'data' || key === 'connection_options'
}

/** Returns the groups of each device. */
function collectGroups(yaml: Yaml, content: Values, warn: Warn): Map<string, string[]> {
  const groups = new Map<string, string[]>()
  for (const [group, members] of Object.entries(content))
    for (const name of isGroup(members) ? members.map(String) : []) {
      groups.getOrInsert(name, []).push(group)
      if (!Object.hasOwn(content, name) || isGroup(content[name]))
        warn(
          { file: yaml.file, line: yaml.lineOf(content, group) },
          `a name in the group ${group} is not a device`,
        )
    }
  return groups
}
