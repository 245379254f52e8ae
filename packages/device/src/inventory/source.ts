import { InvalidInventory } from '../target/errors.ts'
import type { Place } from '../target/place.ts'
import type { Values } from './values.ts'

export const MOST_DEVICES = 100_000

/** Where something is written. */
export interface Position {
  readonly file: string
  readonly line: number
}

/** What an inventory says about one device: its fields as they are written, and where. */
export interface Row extends Position {
  readonly fields: Values
  /** Jump hosts with settings that no URL can have. They take precedence over the field `jump`. An error, if they cannot be read. */
  readonly jump?: readonly Place[] | InvalidInventory
  /** The protocol is that of a group, which does not show that this device is the local machine. */
  readonly inheritsProtocol?: boolean
  /** Why the device cannot be used, if the reader already knows. */
  readonly failure?: string
}

/** The text of a file of an inventory. */
export interface Source {
  readonly file: string
  readonly text: string
}

/** Reports something that was left out. */
export type Warn = (position: Position, cause: string) => void

/** The error for a line of an inventory. `cause` may not have values in it that could be secret. */
export function mistake({ file }: Pick<Source, 'file'>, line: number, cause: string): InvalidInventory {
  return new InvalidInventory(`${file}:${line}: ${cause}`)
}

export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error)
}
