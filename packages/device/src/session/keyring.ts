import { AuthenticationFailed, SecretMissing } from '../target/errors.ts'
import { getKnownText, readSecret, type Secret, secret as secretOf } from '../target/secret.ts'
import type { Redactor } from './redact.ts'

/**
 * Hands out each secret at most once per login or command. A second request means that the secret was wrong,
 * and retrying could lock the account.
 */
export class Keyring {
  readonly #secrets: Readonly<Record<string, Secret>>
  readonly #owner: string
  readonly #redactor: Redactor
  #usedNames = new Set<string>()
  readonly #peekedTexts = new Map<string, string | undefined>()
  /**
   * The names of secrets that a replayed transcript contains as placeholders, such as `<password>`. If such a
   * secret was not given, its placeholder is sent instead.
   */
  placeholders: readonly string[] = []

  /** Stores the secrets of one account. `owner` names its user and host in error messages. */
  constructor(secrets: Readonly<Record<string, Secret>>, owner: string, redactor: Redactor) {
    this.#secrets = secrets
    this.#owner = owner
    this.#redactor = redactor
    this.hideUnread()
  }

  /** Registers the current texts for redaction, because a device may print a secret without asking for it. */
  hideUnread(): void {
    for (const [name, each] of Object.entries(this.#secrets)) {
      const text = getKnownText(each)
      if (text !== this.#peekedTexts.get(name)) this.#remember(text, name)
      this.#peekedTexts.set(name, text)
    }
  }

  #remember(text: string | undefined, name: string): void {
    if (text !== undefined && name !== 'user') this.#redactor.add(text, name)
  }

  /** Starts a new login or command, which may request each secret again. */
  begin(): void {
    this.#usedNames = new Set()
  }

  /** Masks all secrets that are known so far. */
  hide(text: string): string {
    return this.#redactor.hide(text)
  }

  has(name: string): boolean {
    return this.#lookUp(name) !== undefined || this.placeholders.includes(name)
  }

  /** Returns whether a secret exists, and has not been requested in this login or command. */
  canTake(name: string): boolean {
    return this.has(name) && !this.#usedNames.has(name)
  }

  #lookUp(name: string): Secret | undefined {
    return Object.hasOwn(this.#secrets, name) ? this.#secrets[name] : undefined
  }

  async take(name: string): Promise<string> {
    if (this.has(name) && this.#usedNames.has(name))
      throw new AuthenticationFailed(
        // After a wrong password, a login starts again with the user
        name === 'user'
          ? `The login of ${this.#owner} was not accepted: the device asks for the user again. Check the user and the password.`
          : `The ${name} of ${this.#owner} was not accepted: the device asks for it again`,
      )
    this.#usedNames.add(name)
    return this.takeWithoutLimit(name)
  }

  /**
   * Like `take`, but allows repeated requests. Use it for secrets that stay on this machine, such as a key's
   * passphrase.
   */
  async takeWithoutLimit(name: string): Promise<string> {
    const what = `${name} of ${this.#owner}`
    const secret = this.#lookUp(name) ?? (this.has(name) ? secretOf(`<${name}>`) : undefined)
    if (secret === undefined) {
      const place = name === 'password' ? 'password' : `secrets.${name}`
      throw new SecretMissing(`The device asks for the ${what}, and none was given. Set ${place}.`)
    }
    return this.reveal(secret, what, name)
  }

  /** Reads a secret, and registers its text for redaction. */
  async reveal(secret: Secret, what: string, name = 'secret'): Promise<string> {
    const text = await readSecret(secret, what)
    this.#remember(text, name)
    return text
  }
}
