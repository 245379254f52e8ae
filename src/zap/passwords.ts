import { timingSafeEqual } from 'node:crypto'
import { digest, type PasswordTable } from './password-lines.ts'

/** The allowed PLAIN users. */
export interface PasswordChecker {
  /**
   * Whether the full list of users was available in the last call of {@link accepts}. If not, a user who was
   * not accepted might still be an allowed one.
   */
  readonly isComplete: boolean
  accepts(username: Uint8Array, password: Uint8Array): boolean
  /**
   * Whether a user is certainly not in the list. A file is checked once for each `batchId`.
   *
   * @param name - The result of {@link toTableName}.
   */
  lacks(name: string, batchId: number): boolean
}

/** Passwords in memory. */
export class PasswordMap implements PasswordChecker {
  readonly isComplete = true
  readonly #table: PasswordTable

  constructor(passwords: ReadonlyMap<string, string>) {
    this.#table = new Map(
      [...passwords].map(([name, password]) => [toTableName(Buffer.from(name)), digest(password)]),
    )
  }

  accepts(username: Uint8Array, password: Uint8Array): boolean {
    return passwordMatches(this.#table, username, password)
  }

  lacks(name: string): boolean {
    return !this.#table.has(name)
  }
}

const DUMMY_DIGEST = digest('')

/**
 * Checks a password. The time taken reveals neither whether the user exists nor how much of the password is
 * right.
 */
export function passwordMatches(table: PasswordTable, username: Uint8Array, password: Uint8Array): boolean {
  const expected = table.get(toTableName(username))
  const equal = timingSafeEqual(encodeLatin1(digest(password)), encodeLatin1(expected ?? DUMMY_DIGEST))
  return equal && expected !== undefined
}

/** Returns the string under which a table has a user: one character for each byte. */
export function toTableName(username: Uint8Array): string {
  return Buffer.from(username.buffer, username.byteOffset, username.byteLength).toString('latin1')
}

function encodeLatin1(text: string): Buffer {
  return Buffer.from(text, 'latin1')
}
