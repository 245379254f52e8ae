import { InvalidInventory } from '../target/errors.ts'

export type Values = Readonly<Record<string, unknown>>

/** A value of an inventory that only its own tool can evaluate or decrypt. Using it as a string throws, so that it is never sent. */
export class Unevaluated {
  /** Completes a sentence that begins with the name of the value. */
  readonly reason: string

  constructor(reason: string) {
    this.reason = reason
  }

  /** @throws InvalidInventory */
  toString(): never {
    throw new InvalidInventory(`A value of the inventory ${this.reason}`)
  }
}

/** A string that is not a template, whatever it looks like: it has the tag `!unsafe`, or was evaluated or decrypted. */
export class Literal {
  readonly text: string
  readonly isSecret: boolean

  constructor(text: string, { isSecret = false } = {}) {
    this.text = text
    this.isSecret = isSecret
  }
}

export const TEMPLATE: Unevaluated = new Unevaluated('is a template that only Ansible can evaluate')
export const VAULT: Unevaluated = new Unevaluated(
  'is encrypted by ansible-vault, and no vault password was given (--vault-password-file or vaultPassword)',
)
const ENCRYPTED = new Unevaluated('is encrypted by netmiko')
const JINJA = [
  ['{{', '}}'],
  ['{%', '%}'],
  ['{#', '#}'],
] as const

/** The value itself, or `Unevaluated` if it is a template or encrypted. */
export function usable(value: unknown): unknown {
  if (value instanceof Literal) return value.text
  if (typeof value !== 'string') return value
  if (value.startsWith('$ANSIBLE_VAULT')) return VAULT
  if (value.startsWith('__encrypt__')) return ENCRYPTED
  const isTemplate = JINJA.some(
    ([open, close]) => value.includes(open) && value.includes(close, value.indexOf(open) + 2),
  )
  return isTemplate ? TEMPLATE : value
}

/** Whether a value is a plain object. */
export function isRecord(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && Object.getPrototypeOf(value) === Object.prototype
}

export function recordOf(value: unknown): Values {
  return isRecord(value) ? value : {}
}

export function isEmpty(value: unknown): boolean {
  return value === undefined || value === null || value === ''
}

/** Applies a function to each value of an object. */
export function mapValues(values: Values, change: (value: unknown, name: string) => unknown): Values {
  return Object.fromEntries(Object.entries(values).map(([name, value]) => [name, change(value, name)]))
}
