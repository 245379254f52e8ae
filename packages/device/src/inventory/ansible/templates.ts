import { isSecretName } from '../fields.ts'
import { isRecord, Literal, mapValues, TEMPLATE, Unevaluated } from '../values.ts'
import { Vault } from './vault.ts'

const VARIABLE = /^[A-Za-z_]\w*(\.\w+)*$/
const ENVIRONMENT = /^lookup\(\s*(["'])(?:ansible\.builtin\.)?env\1\s*,\s*(["'])(\w+)\2\s*\)$/
const OPENING = /\{[{%#]/
/** The message omits the variable's name, because an apparent template may be a password. */
const UNSET = new Unevaluated('is a template with a variable that is not set')
const [LONGEST, DEEPEST] = [65_536, 50]

/** Objects that contain no templates, so hosts can share them. */
const constant = new WeakSet<object>()

/**
 * The variables of one host. Evaluates the templates that need no Jinja engine: `{{ name }}`, `{{ name.key
 * }}` and `{{ lookup('env', 'NAME') }}`. All other templates become `Unevaluated`.
 */
export class Variables {
  readonly #written: ReadonlyMap<string, unknown>
  readonly #builtIn: ReadonlyMap<string, string>
  readonly #vault: Vault
  readonly #known = new Map<string, unknown>()
  #depth = 0
  /** The number of values visited so far. */
  work = 0

  constructor(host: string, written: ReadonlyMap<string, unknown>, vault: Vault) {
    this.#written = written
    this.#vault = vault
    this.#builtIn = new Map([
      ['inventory_hostname', host],
      ['inventory_hostname_short', /^[\d.]+$/.test(host) ? host : host.replace(/\..*/, '')],
      ['ansible_host', host],
    ])
  }

  get(name: string): unknown {
    if (!this.#written.has(name)) return this.#builtIn.get(name)
    if (this.#known.has(name)) return this.#known.get(name)
    if (this.#depth === DEEPEST) return TEMPLATE
    // This placeholder stops the recursion if the variable refers to itself
    this.#known.set(name, TEMPLATE)
    this.#depth++
    this.#known.set(name, this.#evaluated(this.#written.get(name)))
    this.#depth--
    return this.#known.get(name)
  }

  #evaluated(value: unknown): unknown {
    this.work++
    if (typeof value === 'string') return this.#text(value)
    if (!(Array.isArray(value) || isRecord(value)) || constant.has(value)) return value
    // ansible-inventory prints the tags !vault and !unsafe in this form
    if ('__ansible_vault' in value) return this.#evaluated(value.__ansible_vault)
    if ('__ansible_unsafe' in value) return new Literal(String(value.__ansible_unsafe))
    const made = Array.isArray(value)
      ? value.map((each) => this.#evaluated(each))
      : mapValues(value, (each) => this.#evaluated(each))
    const before = Object.values(value)
    if (Object.values(made).some((each, index) => each !== before[index])) return made
    constant.add(value)
    return value
  }

  #text(text: string): unknown {
    if (Vault.isEncrypted(text)) {
      const found = this.#vault.decrypt(text)
      return typeof found === 'string' ? new Literal(found, { isSecret: true }) : found
    }
    if (!OPENING.test(text)) return text
    const parts = text.split(/\{\{([^{}]*)\}\}/)
    if (parts.some((part, index) => index % 2 === 0 && OPENING.test(part))) return TEMPLATE
    const values = parts.map((part, index) => (index % 2 === 0 ? part : this.#expression(part.trim())))
    const isAlone = parts.length === 3 && parts[0] === '' && parts[2] === ''
    return isAlone && typeof values[1] !== 'string' ? values[1] : joined(values)
  }

  #expression(text: string): unknown {
    const variable = ENVIRONMENT.exec(text)?.[3]
    const path = variable === undefined ? text.split('.') : [variable]
    if (variable === undefined && !VARIABLE.test(text)) return TEMPLATE
    const value = variable === undefined ? this.#at(path) : process.env[variable]
    if (value === undefined) return UNSET
    if (!path.some(isSecretName) || typeof value === 'boolean' || value instanceof Unevaluated) return value
    return hidden(value)
  }

  #at([name = '', ...keys]: readonly string[]): unknown {
    return keys.reduce((value: unknown, key) => {
      if (value instanceof Unevaluated) return value
      return isRecord(value) && Object.hasOwn(value, key) ? value[key] : undefined
    }, this.get(name))
  }
}

/** Marks a value as secret, so that it stays hidden when another variable refers to it. */
function hidden(value: unknown): unknown {
  if (value instanceof Literal) return new Literal(value.text, { isSecret: true })
  if (typeof value === 'string' || typeof value === 'number')
    return new Literal(String(value), { isSecret: true })
  return value === null ? null : TEMPLATE
}

function joined(values: readonly unknown[]): Literal | Unevaluated {
  let [text, isSecret] = ['', false]
  for (const value of values) {
    if (value instanceof Unevaluated) return value
    // Python would format lists, booleans and floats differently
    if (!(value instanceof Literal || typeof value === 'string' || Number.isInteger(value))) return TEMPLATE
    text += value instanceof Literal ? value.text : value
    isSecret ||= value instanceof Literal && value.isSecret
    if (text.length > LONGEST) return TEMPLATE
  }
  return new Literal(text, { isSecret })
}
