// Chooses the file of each device in a backup folder.

import { createHash } from 'node:crypto'
import { type Entry, isUnnamed } from '../inventory/entry.ts'
import { parseUrl } from '../target/url.ts'

/**
 * Characters that are unsafe in a file name on some system: most punctuation, a leading dot, space or hyphen,
 * and a trailing dot or space.
 */
const UNSAFE_CHARACTERS = /[^\p{L}\p{M}\p{N}_.@+=,() -]|^[. -]|[. ]$/gu
const RESERVED_BY_WINDOWS = /^(con|prn|aux|nul|com\d|lpt\d)(\.|$)/i
const MAX_NAME_BYTES = 200
/** The ports of ssh and telnet. */
const USUAL_PORTS = [22, 23]

export interface BackupNames {
  /** Maps device names to file names. */
  readonly files: ReadonlyMap<string, string>
  /** Maps the names of the devices that must not be saved to the reason. */
  readonly conflicts: ReadonlyMap<string, string>
}

/**
 * Names the files of one run. An unnamed device's file has any unusual port, because another run may back up
 * another device behind the same address.
 *
 * @param existing the files in the folder
 */
export function nameBackups(devices: readonly Entry[], existing: readonly string[]): BackupNames {
  const addresses = new Map(devices.map((entry) => [entry.name, findUnusualAddress(entry)]))
  const labelOf = (device: string) => addresses.get(device)?.label ?? device
  const fileByLabel = assignFileNames([...new Set(devices.map(({ name }) => labelOf(name)))], existing)
  const files = new Map(devices.map(({ name }) => [name, fileByLabel.get(labelOf(name)) ?? '']))

  const present = new Set(existing)
  const used = new Set(files.values())
  const conflicts = new Map<string, string>()
  for (const [device, address] of addresses) {
    if (address === null) continue
    const { host, label } = address
    const file = files.get(device) ?? ''
    const withoutPort = listPossibleNames(host).find((each) => present.has(each) && !used.has(each))
    if (label !== device && addresses.has(label))
      conflicts.set(device, `The file ${file} belongs to the device ${label}. Give this device a name`)
    else if (withoutPort !== undefined && !present.has(file))
      conflicts.set(
        device,
        `Nothing was saved, because the file ${withoutPort} may be the backup of a device on another port. ` +
          `If it is this device's, rename it to ${file}. Otherwise give this device a name in an inventory`,
      )
  }
  return { files, conflicts }
}

/** Returns null if a device has a name, or a usual port. `label` is `host:port`. */
function findUnusualAddress(entry: Entry): { host: string; label: string } | null {
  if (entry.error || !isUnnamed(entry)) return null
  const { host, port } = parseUrl(entry.target.url)
  return port === null || USUAL_PORTS.includes(port) ? null : { host, label: `${host}:${port}` }
}

/**
 * Assigns each device a file name that cannot escape the folder. macOS and Windows treat `SW1` and `sw1` as
 * the same file, so the second such name gets a hash suffix. A device keeps its suffixed name in later runs,
 * as long as that file is in `existing`.
 */
export function assignFileNames(
  devices: readonly string[],
  existing: readonly string[],
): Map<string, string> {
  const folded = (name: string) => name.normalize('NFD').toUpperCase().toLowerCase()
  const present = new Set(existing)
  const taken = new Set(existing.map(folded))
  return new Map(
    devices.map((device) => {
      const [hashed, plain] = listPossibleNames(device)
      const isFree = present.has(plain) || !taken.has(folded(plain))
      const fits = plain !== '' && Buffer.byteLength(plain) <= MAX_NAME_BYTES
      const name = fits && isFree && !present.has(hashed) ? plain : hashed
      taken.add(folded(name))
      return [device, name]
    }),
  )
}

function listPossibleNames(device: string): [hashed: string, plain: string] {
  const plain = escapeFileName(device)
  const hash = createHash('sha256').update(device, 'utf16le').digest('hex').slice(0, 12)
  return [`${[...plain].slice(0, MAX_NAME_BYTES / 4).join('')}~${hash}`, plain]
}

function escapeFileName(name: string): string {
  const percent = (text: string) => Buffer.from(text).toString('hex').toUpperCase().replace(/../g, '%$&')
  const safe = name.replace(UNSAFE_CHARACTERS, percent)
  return RESERVED_BY_WINDOWS.test(safe) ? safe.replace(/^./, percent) : safe
}
