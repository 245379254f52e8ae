import { basename } from 'node:path'
import { InvalidInventory } from '../target/errors.ts'
import { readAnsible } from './ansible.ts'
import { readCsv } from './csv.ts'
import { byName, type Draft, draftOf, type Entry } from './entry.ts'
import { fileText } from './file-text.ts'
import type { PlaceDefaults } from './place-of.ts'
import { mistake, type Row, type Source } from './source.ts'
import { readSshHosts } from './ssh-hosts.ts'
import { readYaml } from './yaml.ts'

const MOST_DEVICES = 100_000
const MOST_MISTAKES = 20

type Reader = (source: Source) => Read | Promise<Read>
interface Read {
  readonly rows: Row[]
  readonly sshConfig?: string
}

const READERS: readonly [name: RegExp, reader: Reader][] = [
  [/\.(csv|tsv|txt)$/i, (source) => ({ rows: readCsv(source) })],
  [/\.(ya?ml|json)$/i, async (source) => ({ rows: await readYaml(source) })],
  [/\.ini$|^hosts$/i, (source) => ({ rows: readAnsible(source) })],
  [/^(ssh_)?config$|\.conf$/i, readSshHosts],
]

/** @throws InvalidInventory, with the file and the line */
export async function readEntries(file: string, defaults: PlaceDefaults): Promise<Map<string, Entry>> {
  const reader = READERS.find(([name]) => name.test(basename(file)))?.[1]
  if (reader === undefined)
    throw new InvalidInventory(
      `${file} is not a known type of inventory. Use .csv, .json, .yaml, .yml, .ini or ssh_config`,
    )
  const source = { file, text: textOf(file) }
  const { rows, ...options } = await reader(source)
  if (rows.length > MOST_DEVICES)
    throw new InvalidInventory(`${file} has ${rows.length} devices. At most ${MOST_DEVICES} are allowed`)
  const drafts = draftsOf(rows, source, { ...defaults, ...options })
  return byName(drafts, (name, [first, second]) =>
    mistake(
      source,
      second,
      `${JSON.stringify(name)} is also in line ${first}. Give one of them another name`,
    ),
  )
}

/** @throws InvalidInventory with a line for each mistake: nobody wants to find them one by one */
function draftsOf(rows: readonly Row[], source: Source, defaults: PlaceDefaults): Draft[] {
  const mistakes: string[] = []
  const drafts = rows.flatMap((row) => {
    try {
      return [draftOf(row, source, defaults)]
    } catch (error) {
      if (!(error instanceof InvalidInventory)) throw error
      mistakes.push(error.message)
      return []
    }
  })
  if (mistakes.length === 0) return drafts
  const more = mistakes.length - MOST_MISTAKES
  const shown = [...mistakes.slice(0, MOST_MISTAKES), ...(more > 0 ? [`and ${more} more`] : [])]
  throw new InvalidInventory(shown.join('\n'))
}

function textOf(file: string): string {
  const text = fileText(file)
  const invalid = (cause: string) => new InvalidInventory(`${file} cannot be read: ${cause}`)
  if (text.trim() === '') throw invalid('it is empty')
  if (text.startsWith('$ANSIBLE_VAULT'))
    throw invalid("it is encrypted by Ansible's vault. Decrypt it with ansible-vault")
  return text
}
