// People write "DHCP" or "TBD" if a device has no fixed address. A network may have a host of that name, which
// would then get the device's password and commands.

import { InvalidInventory } from '../target/errors.ts'
import { type Fields, isAddressName } from './fields.ts'

/** Matches the words for a missing value, and texts with only punctuation. */
const PLACEHOLDER =
  /^(tb[acd]|todo|none|null|nil|nan|unknown|unassigned|pending|dynamic|dhcp|#?n\/a|xxx+|x(\.x){3}|(\p{L}\.){2,}|[-–—?_.*\s]+)$/iu
/** Matches further values that are not addresses, but may be meant as a host in another field. */
const NO_IP_ADDRESS = /^(dhcp|na|auto|static|0|0\.0\.0\.0(\/\d+)?)$/i

/**
 * Checks the value from which a device's host is taken. A word that is also the device's name is accepted.
 *
 * @throws InvalidInventory if the value is a placeholder
 */
export function checkAddress(written: string, fields: Fields): void {
  const column = fields.findName('url') ?? fields.findName('host')
  const nameColumn = fields.findName('name') ?? fields.findName('label')
  const name = nameColumn === undefined ? undefined : fields.getByName(nameColumn)
  const isName = typeof name === 'string' && name.trim().toLowerCase() === written.toLowerCase()
  if (column === undefined || isName) return

  const isIpColumn = column === 'ip' || isAddressName(column)
  if (isPlaceholder(written) || (isIpColumn && NO_IP_ADDRESS.test(written)))
    throw notAnAddressError(written, column)
}

/** Throws `InvalidInventory` if the field `jump` is a placeholder. */
export function checkJump(written: string | undefined): void {
  if (written !== undefined && isPlaceholder(written)) throw notAnAddressError(written, 'jump')
}

/** In lower case, `dhcp` is a usual name of a server. */
function isPlaceholder(written: string): boolean {
  return written !== 'dhcp' && PLACEHOLDER.test(written)
}

function notAnAddressError(written: string, column: string): InvalidInventory {
  const advice = /^[\w.-]*\w$/.test(written) ? `. If a host has that name, write ssh://${written}` : ''
  return new InvalidInventory(
    `${JSON.stringify(written)} in ${column} is not an address. Write the address, or leave the field empty${advice}`,
  )
}
