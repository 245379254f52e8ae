import { InvalidInventory } from '../target/errors.ts'

export type Values = Readonly<Record<string, unknown>>

/**
 * An inventory value that only the tool that wrote it can evaluate or decrypt. Converting it to a string
 * throws, so it is never sent to a device.
 */
export class Unevaluated {
  /** Why the value is unusable, as the rest of a sentence that starts with the value's name. */
  readonly reason: string

  constructor(reason: string) {
    this.reason = reason
  }

  /** Always throws `InvalidInventory`, so that the value cannot be used as text. */
  toString(): never {
    throw new InvalidInventory(`A value of the inventory ${this.reason}`)
  }
}

/**
 * A string that is never treated as a template, because it has the tag `!unsafe` or was already evaluated or
 * decrypted.
 */
export class Literal {
  readonly text: string
  readonly isSecret: boolean

  constructor(text: string, { isSecret = false } = {}) {
    this.text = text
    this.isSecret = isSecret
  }
}

export const UNEVALUATED_TEMPLATE: Unevaluated = new Unevaluated(
  'is a template that only Ansible can evaluate',
)
export const LOCKED_VAULT_VALUE: Unevaluated = new Unevaluated(
  'is encrypted by ansible-vault, and no vault password was given (--vault-password-file or vaultPassword)',
)
const NETMIKO_ENCRYPTED = new Unevaluated('is encrypted by netmiko')
const JINJA_DELIMITERS = [
  ['{{', '}}'],
  ['{%', '%}'],
  ['{#', '#}'],
] as const

/** Returns the plain value, or an `Unevaluated` if it is a template or encrypted. */
export function resolveValue(value: unknown): unknown {
  if (value instanceof Literal) return value.text
  if (typeof value !== 'string') return value
  if (value.startsWith('$ANSIBLE_VAULT')) return LOCKED_VAULT_VALUE
  if (value.startsWith('__encrypt__')) return NETMIKO_ENCRYPTED
  const isTemplate = JINJA_DELIMITERS.some(
    ([open, close]) => value.includes(open) && value.includes(close, value.indexOf(open) + 2),
  )
  return isTemplate ? UNEVALUATED_TEMPLATE : value
}

/** Returns whether a value is a plain object. */
export function isRecord(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && Object.getPrototypeOf(value) === Object.prototype
}

export function asRecord(value: unknown): Values {
  return isRecord(value) ? value : {}
}

export function isEmpty(value: unknown): boolean {
  return value === undefined || value === null || value === ''
}

/** Applies a function to each value of an object. */
export function mapValues(values: Values, change: (value: unknown, name: string) => unknown): Values {
  return Object.fromEntries(Object.entries(values).map(([name, value]) => [name, change(value, name)]))
}
