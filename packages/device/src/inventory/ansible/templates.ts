import { isSecretName } from '../fields.ts'
import { isRecord, Literal, mapValues, UNEVALUATED_TEMPLATE, Unevaluated } from '../values.ts'
import { Vault } from './vault.ts'

const VARIABLE_PATH = /^[A-Za-z_]\w*(\.\w+)*$/
const ENV_LOOKUP = /^lookup\(\s*(["'])(?:ansible\.builtin\.)?env\1\s*,\s*(["'])(\w+)\2\s*\)$/
const TEMPLATE_START = /\{[{%#]/
/**
 * The value of a template that uses an unset variable. The message omits the variable's name, because text
 * that looks like a template may be a password.
 */
const UNSET_VARIABLE = new Unevaluated('is a template with a variable that is not set')
const MAX_VALUE_LENGTH = 65_536
const MAX_REFERENCE_DEPTH = 50

/** Objects that contain no templates, so hosts can share them. */
const templateFreeObjects = new WeakSet<object>()

/**
 * The variables of one host. Evaluates the templates that need no Jinja engine: `{{ name }}`, `{{ name.key
 * }}` and `{{ lookup('env', 'NAME') }}`. All other templates become `Unevaluated`.
 */
export class Variables {
  readonly #raw: ReadonlyMap<string, unknown>
  readonly #builtIn: ReadonlyMap<string, string>
  readonly #vault: Vault
  readonly #cache = new Map<string, unknown>()
  #depth = 0
  /** The number of values visited so far. */
  visitedCount = 0

  constructor(host: string, written: ReadonlyMap<string, unknown>, vault: Vault) {
    this.#raw = written
    this.#vault = vault
    this.#builtIn = new Map([
      ['inventory_hostname', host],
      ['inventory_hostname_short', /^[\d.]+$/.test(host) ? host : host.replace(/\..*/, '')],
      ['ansible_host', host],
    ])
  }

  get(name: string): unknown {
    if (!this.#raw.has(name)) return this.#builtIn.get(name)
    if (this.#cache.has(name)) return this.#cache.get(name)
    if (this.#depth === MAX_REFERENCE_DEPTH) return UNEVALUATED_TEMPLATE
    // This placeholder stops the recursion if the variable refers to itself
    this.#cache.set(name, UNEVALUATED_TEMPLATE)
    this.#depth++
    this.#cache.set(name, this.#evaluate(this.#raw.get(name)))
    this.#depth--
    return this.#cache.get(name)
  }

  #evaluate(value: unknown): unknown {
    this.visitedCount++
    if (typeof value === 'string') return this.#evaluateText(value)
    if (!(Array.isArray(value) || isRecord(value)) || templateFreeObjects.has(value)) return value
    // ansible-inventory prints the tags !vault and !unsafe in this form
    if ('__ansible_vault' in value) return this.#evaluate(value.__ansible_vault)
    if ('__ansible_unsafe' in value) return new Literal(String(value.__ansible_unsafe))
    const evaluated = Array.isArray(value)
      ? value.map((each) => this.#evaluate(each))
      : mapValues(value, (each) => this.#evaluate(each))
    const before = Object.values(value)
    if (Object.values(evaluated).some((each, index) => each !== before[index])) return evaluated
    templateFreeObjects.add(value)
    return value
  }

  #evaluateText(text: string): unknown {
    if (Vault.isEncrypted(text)) {
      const found = this.#vault.decrypt(text)
      return typeof found === 'string' ? new Literal(found, { isSecret: true }) : found
    }
    if (!TEMPLATE_START.test(text)) return text
    const parts = text.split(/\{\{([^{}]*)\}\}/)
    if (parts.some((part, index) => index % 2 === 0 && TEMPLATE_START.test(part))) return UNEVALUATED_TEMPLATE
    const values = parts.map((part, index) =>
      index % 2 === 0 ? part : this.#evaluateExpression(part.trim()),
    )
    const isAlone = parts.length === 3 && parts[0] === '' && parts[2] === ''
    return isAlone && typeof values[1] !== 'string' ? values[1] : concatenate(values)
  }

  #evaluateExpression(text: string): unknown {
    const variable = ENV_LOOKUP.exec(text)?.[3]
    const path = variable === undefined ? text.split('.') : [variable]
    if (variable === undefined && !VARIABLE_PATH.test(text)) return UNEVALUATED_TEMPLATE
    const value = variable === undefined ? this.#resolvePath(path) : process.env[variable]
    if (value === undefined) return UNSET_VARIABLE
    if (!path.some(isSecretName) || typeof value === 'boolean' || value instanceof Unevaluated) return value
    return markSecret(value)
  }

  #resolvePath([name = '', ...keys]: readonly string[]): unknown {
    return keys.reduce((value: unknown, key) => {
      if (value instanceof Unevaluated) return value
      return isRecord(value) && Object.hasOwn(value, key) ? value[key] : undefined
    }, this.get(name))
  }
}

/** Marks a value as secret, so that it stays hidden when another variable refers to it. */
function markSecret(value: unknown): unknown {
  if (value instanceof Literal) return new Literal(value.text, { isSecret: true })
  if (typeof value === 'string' || typeof value === 'number')
    return new Literal(String(value), { isSecret: true })
  return value === null ? null : UNEVALUATED_TEMPLATE
}

function concatenate(values: readonly unknown[]): Literal | Unevaluated {
  let text = ''
  let isSecret = false
  for (const value of values) {
    if (value instanceof Unevaluated) return value
    // Only strings and integers are joined, because Ansible formats lists, booleans and floats differently
    // than JavaScript
    if (!(value instanceof Literal || typeof value === 'string' || Number.isInteger(value)))
      return UNEVALUATED_TEMPLATE
    text += value instanceof Literal ? value.text : value
    isSecret ||= value instanceof Literal && value.isSecret
    if (text.length > MAX_VALUE_LENGTH) return UNEVALUATED_TEMPLATE
  }
  return new Literal(text, { isSecret })
}
