import { InvalidInventory } from '../target/errors.ts'
import type { Secret } from '../target/secret.ts'
import { Vault } from './ansible/vault.ts'
import { byName, type Draft, draftOf, type Entry } from './entry.ts'
import { rowsOf } from './formats.ts'
import type { PlaceDefaults } from './place-of.ts'
import { MOST_DEVICES, mistake, type Warn } from './source.ts'

const MOST_SHOWN = 20

/** The result of reading an inventory. */
export interface Contents {
  readonly entries: Map<string, Entry>
  readonly warnings: readonly string[]
}

/** @throws InvalidInventory naming the file and the line */
export async function readEntries(
  file: string,
  defaults: PlaceDefaults,
  vaultPassword?: Secret,
): Promise<Contents> {
  const warnings: string[] = []
  const warn: Warn = (at, cause) => void warnings.push(`${at.file}:${at.line}: ${cause}`)
  const { rows, ...options } = await rowsOf(file, { warn, vault: await Vault.with(vaultPassword) })
  if (rows.length > MOST_DEVICES)
    throw new InvalidInventory(`${file} has ${rows.length} devices. At most ${MOST_DEVICES} are allowed`)
  const drafts = rows.map((row) => draftOf(row, { ...defaults, ...options }))
  checkAnyUsable(drafts, warnings)
  const entries = byName(drafts, (name, [first, second]) =>
    mistake(
      { file },
      second,
      `${JSON.stringify(name)} is also in line ${first}. Give one of them another name`,
    ),
  )
  return {
    entries,
    warnings: shortened(warnings),
  }
}

/**
 * @throws InvalidInventory if no device is usable. It lists the problems together, so that they can be fixed
 *   in one pass
 */
function checkAnyUsable(drafts: readonly Draft[], warnings: readonly string[]): void {
  if (drafts.some(({ error }) => error === undefined)) return
  const mistakes = [...new Set(drafts.map(({ error }) => error?.message ?? '')), ...warnings]
  if (mistakes.length > 0) throw new InvalidInventory(shortened(mistakes).join('\n'))
}

function shortened(lines: readonly string[]): string[] {
  const more = lines.length - MOST_SHOWN
  return [...lines.slice(0, MOST_SHOWN), ...(more > 0 ? [`and ${more} more`] : [])]
}
