import { findDriver, isDriverName } from '../drivers/registry.ts'
import { DriverNotFound, InvalidInventory } from '../target/errors.ts'
import type { Place, Target } from '../target/place.ts'
import { nameOf, parseUrl } from '../target/url.ts'
import { Fields, fieldOf, plain } from './fields.ts'
import { normalised, type PlaceDefaults, placeOf } from './place-of.ts'
import { messageOf, type Row } from './source.ts'

/** A device of an inventory. */
export interface Entry {
  readonly name: string
  /** What `device()` takes. Its passwords are secrets. */
  readonly target: Readonly<Place>
  readonly groups: readonly string[]
  /** All other fields. Those that are named like a password are secrets. */
  readonly data: Readonly<Record<string, unknown>>
  /** Why this device cannot be used, if that is so. It is then the device's outcome of every run, and `target` leads nowhere. */
  readonly error?: InvalidInventory
}

/** An entry whose name may have to change. */
export interface Draft extends Entry {
  readonly line: number
  /** `false` if its name is only that of its host, where other devices may be. */
  readonly isNamed: boolean
}

/** The fields as they are written, by the `data` of their entry. */
const written = new WeakMap<Entry['data'], Fields>()

/** A row with a mistake becomes an entry with `error`. */
export function draftOf(row: Row, defaults: PlaceDefaults): Draft {
  const fields = new Fields(row.fields)
  written.set(fields.data, fields)
  const [name, label, address, platform] = (['name', 'label', 'host', 'driver'] as const).map((field) =>
    stringOf(fields.get(field)),
  )
  const own = name ?? (label === address ? undefined : label)
  const known = { groups: groupsOf(fields.get('groups')), data: fields.data, line: row.line }
  try {
    if (row.failure !== undefined) throw new InvalidInventory(row.failure)
    const target = placeOf(fields, row, defaults)
    if (/(?!\s)\p{Cc}/u.test(own ?? '')) throw new InvalidInventory('the name has control characters')

    return {
      name: own ?? nameOf(parseUrl(target.url)),
      target,
      ...known,
      isNamed: own !== undefined,
    }
  } catch (cause) {
    // An address that cannot be read may have a password in it
    const shown = own ?? (/^[\w.-]+$/.test(address ?? '') ? address : undefined) ?? `line ${row.line}`
    const about = { device: shown, ...(cause instanceof DriverNotFound && { cause }) }
    const error = new InvalidInventory(`${row.file}:${row.line}: ${messageOf(cause)}`, about)
    const target = { url: 'unusable://', ...driverOf(platform ?? defaults.driver) }
    return { name: shown, target, ...known, error, isNamed: own !== undefined }
  }
}

function stringOf(value: unknown): string | undefined {
  return value === undefined || typeof value === 'object'
    ? undefined
    : String(value).trim().replace(/\s+/g, ' ')
}

/** So that a filter for its platform does not hide a device that cannot be used. */
function driverOf(platform = 'common'): Pick<Place, 'driver'> {
  return isDriverName(platform) ? { driver: findDriver(platform).name } : {}
}

/** The platform of a device as its inventory names it. */
export function writtenPlatform({ data }: Entry): string | undefined {
  return stringOf(written.get(data)?.get('driver'))
}

/** The value of a column or key that is not in `data`, as it is written. Secrets, and URLs that may have one, are left out. */
export function writtenValue({ data }: Entry, name: string): unknown {
  const isPublic = ['name', 'host', 'protocol', 'port', 'driver', 'username'].includes(fieldOf(name) ?? '')
  const value = isPublic ? written.get(data)?.written(plain(name)) : undefined
  return typeof value === 'string' && /:.*@/s.test(value) ? undefined : value
}

/** @throws InvalidUrl, UnsupportedProtocol or DriverNotFound */
export function draftFor(given: Target, line: number, defaults: PlaceDefaults): Draft {
  const target = normalised(given, defaults)
  const { name } = target
  return {
    name: name ?? nameOf(parseUrl(target.url)),
    target,
    groups: [],
    data: {},
    line,
    isNamed: name !== undefined,
  }
}

function groupsOf(value: unknown): string[] {
  const all = Array.isArray(value) ? value : (stringOf(value) ?? '').split(/[,;|]/)
  return all.map((each) => stringOf(each) ?? '').filter((each) => each !== '')
}

/**
 * The entries by their names. Several devices at one host have its port in their names.
 *
 * @param complain makes the error for two devices of one name.
 */
export function byName(
  drafts: readonly Draft[],
  complain: (name: string, lines: readonly [number, number]) => Error,
): Map<string, Entry> {
  const counts = new Map<string, number>()
  for (const { name } of drafts) counts.set(name, (counts.get(name) ?? 0) + 1)
  const lines = new Map<string, number>()
  return new Map(
    drafts.map(({ line, isNamed, ...entry }) => {
      const isShared = !isNamed && (counts.get(entry.name) ?? 0) > 1
      const name = isShared ? `${entry.name}${suffixOf(entry, line)}` : entry.name
      const other = lines.get(name)
      if (other !== undefined) throw complain(name, [other, line])
      lines.set(name, line)
      return [name, { ...entry, name, target: { ...entry.target, name } }]
    }),
  )
}

function suffixOf({ target, error }: Entry, line: number): string {
  if (error) return ` (line ${line})`
  const { port } = parseUrl(target.url)
  return port === null ? '' : `:${port}`
}
