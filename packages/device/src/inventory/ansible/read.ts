import { dirname, join } from 'node:path'
import { InvalidInventory } from '../../target/errors.ts'
import { inventoryError, type Row, type Source, type Warn } from '../source.ts'
import { parseYaml, type Yaml } from '../yaml.ts'
import { Groups } from './groups.ts'
import { readIni } from './ini.ts'
import { toRow } from './row.ts'
import { Variables } from './templates.ts'
import { isFolder, listFiles, readVarsFolder, type Vars } from './vars-files.ts'
import type { Vault } from './vault.ts'
import { DYNAMIC_INVENTORY_MESSAGE, readYaml } from './yaml.ts'

/** The files that Ansible ignores in a folder. Older versions of Ansible also ignore `.ini`. */
const IGNORED_FILES =
  /^\.|^(host_vars|group_vars|vars_plugins)$|(~|\.(py[co]|swp|bak|rpm|md|txt|rst|orig|cfg|retry))$/
/** The limit on the variables of all hosts together, including those inherited from groups. */
const MAX_VARIABLES = 5_000_000

export interface AnsibleReader {
  readonly vault: Vault
  readonly warn: Warn
}

/** Lists the files in a folder that Ansible reads as inventories. */
export function listInventoryFiles(folder: string): string[] {
  return listFiles(folder, (name) => !IGNORED_FILES.test(name))
}

/** Returns whether the first non-comment line starts a YAML document, an object or a key. */
export function looksLikeYaml(text: string): boolean {
  const [line = ''] = /^[ \t]*[^\s#;].*$/m.exec(text) ?? []
  return /^\s*(---|%YAML|\{|[^\s=[]+:(\s|$))/.test(line)
}

/**
 * Reads the hosts of inventory files, with the variables in the adjacent `group_vars` and `host_vars`.
 *
 * @param path the file or folder that the user has named
 */
export async function readAnsibleRows(
  path: string,
  sources: readonly (Source | Yaml)[],
  reader: AnsibleReader,
): Promise<Row[]> {
  const groups = new Groups()
  for (const source of sources)
    if ('content' in source) readYaml(source, groups, reader.warn)
    else if (/^#!\s?\//.test(source.text)) throw inventoryError(source, 1, DYNAMIC_INVENTORY_MESSAGE)
    else if (/\.(ya?ml|json)$/i.test(source.file) || looksLikeYaml(source.text))
      readYaml(await parseYaml(source), groups, reader.warn)
    else readIni(source, groups, reader.warn)
  const groupsOf = groups.createGroupLister()
  const folder = isFolder(path) ? path : dirname(path)
  const ofGroups = await readVarsFolder(join(folder, 'group_vars'), groups.groups.keys(), reader)
  const ofHosts = await readVarsFolder(join(folder, 'host_vars'), groups.hosts.keys(), reader)
  let work = 0
  return [...groups.hosts.values()].map((host) => {
    const { name, at, vars } = host
    const all = groupsOf(host)
    // In Ansible's order of precedence, lowest first
    const layers = [
      ...all.map((each) => each.vars),
      ...all.map((each) => ofGroups.get(each.name)),
      vars,
      ofHosts.get(name),
    ]
    const written = mergeLayers(layers)
    const variables = new Variables(name, written, reader.vault)
    const row = toRow(name, Object.fromEntries([...written.keys()].map((key) => [key, variables.get(key)])))

    work += variables.visitedCount + all.length
    if (work > MAX_VARIABLES)
      throw new InvalidInventory(
        `${path} is too large: its hosts may have at most ${MAX_VARIABLES} variables in total`,
      )

    const unread = layers.find((each) => each instanceof InvalidInventory)
    const shown = all.map((each) => each.name).filter((each) => each !== 'all' && each !== 'ungrouped')
    const connection = written.get('ansible_connection')
    return {
      ...at,
      ...row,
      fields: { ...row.fields, name, groups: shown },
      inheritsProtocol: groups.isFlattened || vars.get('ansible_connection') !== connection,
      ...(unread && { failure: unread.message }),
    }
  })
}

function mergeLayers(layers: readonly (Vars | undefined)[]): Map<string, unknown> {
  const all = new Map<string, unknown>()
  for (const layer of layers)
    if (layer instanceof Map) for (const [name, value] of layer) all.set(name, value)
  return all
}
