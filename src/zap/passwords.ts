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
}

/** Passwords in memory. */
export class PasswordMap implements PasswordChecker {
  readonly isComplete = true
  readonly #table: PasswordTable

  constructor(passwords: ReadonlyMap<string, string>) {
    this.#table = new Map(
      [...passwords].map(([name, password]) => [decodeLatin1(Buffer.from(name)), digest(password)]),
    )
  }

  accepts(username: Uint8Array, password: Uint8Array): boolean {
    return passwordMatches(this.#table, username, password)
  }
}

const DUMMY_DIGEST = digest('')

/**
 * Checks a password. The time taken reveals neither whether the user exists nor how much of the password is
 * right.
 */
export function passwordMatches(table: PasswordTable, username: Uint8Array, password: Uint8Array): boolean {
  const expected = table.get(decodeLatin1(username))
  const equal = timingSafeEqual(encodeLatin1(digest(password)), encodeLatin1(expected ?? DUMMY_DIGEST))
  return equal && expected !== undefined
}

function decodeLatin1(text: Uint8Array): string {
  return Buffer.from(text.buffer, text.byteOffset, text.byteLength).toString('latin1')
}

function encodeLatin1(text: string): Buffer {
  return Buffer.from(text, 'latin1')
}
