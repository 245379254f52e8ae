import { timingSafeEqual } from 'node:crypto'
import { digest, type PasswordTable } from './password-lines.ts'

/** The allowed PLAIN users. */
export interface Passwords {
  /** @throws TemporaryFailure */
  accepts(username: Uint8Array, password: Uint8Array): boolean
}

/** Passwords in memory. */
export class PasswordMap implements Passwords {
  readonly #table: PasswordTable

  constructor(passwords: ReadonlyMap<string, string>) {
    this.#table = new Map(
      [...passwords].map(([name, password]) => [latin1(Buffer.from(name)), digest(password)]),
    )
  }

  accepts(username: Uint8Array, password: Uint8Array): boolean {
    return matches(this.#table, username, password)
  }
}

const NOBODY = digest('')

/**
 * Checks a password. The time taken reveals neither whether the user exists nor how much of the password is
 * right.
 */
export function matches(table: PasswordTable, username: Uint8Array, password: Uint8Array): boolean {
  const expected = table.get(latin1(username))
  const equal = timingSafeEqual(bytes(digest(password)), bytes(expected ?? NOBODY))
  return equal && expected !== undefined
}

function latin1(text: Uint8Array): string {
  return Buffer.from(text.buffer, text.byteOffset, text.byteLength).toString('latin1')
}

function bytes(text: string): Buffer {
  return Buffer.from(text, 'latin1')
}
