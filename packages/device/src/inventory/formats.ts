import { basename, extname } from 'node:path'
import { InvalidInventory } from '../target/errors.ts'
import { type AnsibleReader, ansibleRows, inventoryFiles, looksLikeYaml } from './ansible/read.ts'
import { isFolder } from './ansible/vars-files.ts'
import { isAnsible } from './ansible/yaml.ts'
import { isPlace, readCsv } from './csv.ts'
import { listedRows } from './device-list.ts'
import { fileText } from './file-text.ts'
import { configuredFiles, filesBeside, inherited, yamlIn } from './nornir.ts'
import type { Row, Source } from './source.ts'
import { readSshHosts } from './ssh-hosts.ts'
import { parseYaml, type Yaml } from './yaml.ts'

const SECTION = /^[ \t]*\[[^\s\]]+\][ \t]*([#;].*)?$/m

/** Reads the devices from a file or folder in any supported format. */
export async function rowsOf(
  path: string,
  reader: AnsibleReader,
): Promise<{ rows: Row[]; sshConfig?: string }> {
  if (isFolder(path)) return { rows: await folderRows(path, reader) }
  const source = sourceOf(path, reader)
  const format = formatOf(source)
  if (format === 'ssh') return readSshHosts(source)
  if (format === 'csv') return { rows: readCsv(source).filter((row) => isDevice(row, reader)) }
  if (format === 'ini') return { rows: await ansibleRows(path, [source], reader) }
  return { rows: await yamlRows(await parseYaml(source), reader) }
}

function sourceOf(file: string, { vault }: AnsibleReader): Source {
  const text = vault.open(file, fileText(file))
  if (text.trim() === '') throw new InvalidInventory(`${file} cannot be read: it is empty`)
  return { file, text }
}

/**
 * Detects the format by the extension. Falls back to the content, because Ansible inventories can have any
 * name.
 */
function formatOf({ file, text }: Source): 'csv' | 'yaml' | 'ini' | 'ssh' {
  const ending = extname(file).toLowerCase()
  if (['.yaml', '.yml', '.json'].includes(ending)) return 'yaml'
  if (['.csv', '.tsv'].includes(ending)) return 'csv'
  if (ending === '.ini') return 'ini'
  if (ending !== '.txt' && looksLikeYaml(text)) return 'yaml'
  if (ending !== '.toml' && (SECTION.test(text) || /\sansible_\w+=/.test(text))) return 'ini'
  if (ending === '.txt') return 'csv'
  if (/^(ssh_)?config$|\.conf$/i.test(basename(file)) || /^[ \t]*Host[ \t]+[^\s=]+$/im.test(text))
    return 'ssh'
  if (['', '.cfg', '.inv'].includes(ending) || /hosts|inventory/i.test(ending)) return 'ini'
  throw new InvalidInventory(
    `${file} is not a known type of inventory. Use .csv, .json, .yaml, .yml, .ini or ssh_config`,
  )
}

/**
 * Returns false and warns for a row without a name or address. NetBox exports such rows for patch panels and
 * the like.
 */
function isDevice(row: Row, { warn }: AnsibleReader): boolean {
  if (Object.entries(row.fields).some(([column, value]) => value !== '' && isPlace(column))) return true
  warn(row, 'the row has no name, host or url, and is left out')
  return false
}

async function yamlRows(yaml: Yaml, reader: AnsibleReader): Promise<Row[]> {
  if (isAnsible(yaml)) return ansibleRows(yaml.file, [yaml], reader)
  const content = yaml.content()
  const files = configuredFiles(yaml.file, content)
  const hosts = files === null ? yaml : await parseYaml(sourceOf(files.hosts, reader))
  const rows = listedRows(hosts, files === null ? content : hosts.content(), reader.warn)
  return inherited(rows, files ?? filesBeside(yaml.file, rows))
}

async function folderRows(folder: string, reader: AnsibleReader): Promise<Row[]> {
  const hosts = yamlIn(folder, 'hosts')
  const yaml = hosts === undefined ? null : await parseYaml(sourceOf(hosts, reader))
  if (yaml !== null && !isAnsible(yaml)) return yamlRows(yaml, reader)
  const files = inventoryFiles(folder)
  if (files.length === 0) throw new InvalidInventory(`${folder} cannot be read: the folder has no inventory`)
  const sources = files.map(
    (file) => (file === hosts && yaml) || { file, text: reader.vault.open(file, fileText(file)) },
  )
  return ansibleRows(folder, sources, reader)
}
