import { types } from 'node:util'

/** Matches the names of variables and fields that may hold secrets. It errs on the side of hiding. */
const SECRET_NAME =
  /pass|phrase|pw|secret|token|jwt|key|cred|auth(?!or(?!i))|cookie|session|signature|private|bearer|csrf|xsrf|salt|seed|mnemonic|dsn|conn\w*str|iban|cvc|cvv/i
/**
 * Matches short words that suggest a secret. They count only as whole words, because many harmless names
 * contain them.
 */
const SECRET_WORD = /(?<![a-z])(pin|t?otp|tan|sid|ssn|pat|card)(?![a-z])/i
/**
 * Matches environment variables that are not secret although their names suggest it. They hold paths or
 * addresses.
 */
const LOCATION_VARIABLE = /^(OLD)?PWD$|^SSH_AUTH_SOCK$|^(XDG|DBUS)_/
/**
 * The minimum length of a secret that is searched for inside other strings. A shorter secret would occur in
 * too many strings by chance, so it is recognised only if it equals the whole string.
 */
const MIN_SECRET_LENGTH = 4
const MAX_DEPTH = 4
/** The maximum number of values to inspect. More would take too long. */
const MAX_VALUES = 20_000
/** The maximum size of a value that is encoded or decoded to find other spellings of a secret. */
const MAX_ENCODED_BYTES = 4096
export const HIDDEN = '(hidden)'

/** Whether a variable or field name suggests a secret, so that its value must be hidden. */
export function isSecretName(name: string): boolean {
  return SECRET_NAME.test(name) || SECRET_WORD.test(name.replace(/(?<=[a-z\d])(?=[A-Z])/g, '_'))
}

/**
 * Collects secret strings, so that they can be hidden wherever else they appear. A string is secret if it is
 * stored under a name that suggests a secret. The sources are the environment, and the variables, `this` and
 * modules of the functions on the stack.
 *
 * A secret is also recognised in part, inside a longer string, in another case, and in base64, hexadecimal or
 * URL encoding. Other transformations are not recognised.
 */
export class Secrets {
  readonly #texts = new Set<string>()
  readonly #seen = new Set<object>()
  /** The objects that were visited as part of a secret. */
  readonly #seenAsSecret = new Set<object>()
  #remainingValues = MAX_VALUES

  addEnvironment(): void {
    for (const [name, value = ''] of Object.entries(process.env))
      if (value.length >= MIN_SECRET_LENGTH)
        this.#addText(value, isSecretName(name) && !LOCATION_VARIABLE.test(name))
  }

  /**
   * Collects the secrets in a value. If `isSecret` is true, everything in the value is secret.
   *
   * `self` is the `this` of the stack frame. Compilers may implement a private field as a WeakMap keyed by
   * `this`, so the entry for `self` is read from each WeakMap.
   */
  add(value: unknown, self: unknown, isSecret: boolean = false, depth: number = 0): void {
    if (typeof value === 'string') this.#addText(value, isSecret)
    if (isSecret && (typeof value === 'number' || typeof value === 'bigint')) this.#texts.add(String(value))

    const seen = isSecret ? this.#seenAsSecret : this.#seen
    if (typeof value !== 'object' || value === null || depth > MAX_DEPTH || seen.has(value)) return
    if (types.isProxy(value)) return
    if (types.isWeakMap(value)) {
      this.add(value.get(Object(self) as object), self, isSecret, depth + 1)
      return
    }

    seen.add(value)
    if (value instanceof URL) this.#addText(String(Reflect.get(URL.prototype, 'href', value)), isSecret)
    if (isSecret && ArrayBuffer.isView(value)) this.#addBytes(value)
    for (const [name, each] of readOwnFields(value, this.#remainingValues)) {
      if (--this.#remainingValues <= 0) return
      this.add(each, self, isSecret || isSecretName(name), depth + 1)
    }
  }

  #addText(text: string, isSecret: boolean): void {
    for (const secret of isSecret ? [text] : findLabelledSecrets(text))
      for (const each of listDecodings(secret)) if (each !== '') this.#texts.add(each)
  }

  #addBytes({ buffer, byteOffset, byteLength }: ArrayBufferView): void {
    if (byteLength > MAX_ENCODED_BYTES) return
    const bytes = Buffer.from(buffer, byteOffset, byteLength)
    for (const encoding of ['utf8', 'hex', 'base64'] as const) this.#addText(bytes.toString(encoding), true)
  }

  /**
   * Whether a string contains a secret, or a word that looks like a generated key. Always true once
   * `MAX_VALUES` values were inspected, because some secrets may then be missing from the collection.
   */
  occursIn(text: string): boolean {
    if (this.#remainingValues <= 0) return true
    if (findLabelledSecrets(text).length > 0 || text.split(/\s+/).some(looksGenerated)) return true
    const texts = [...this.#texts]
    return listDecodings(text).some((reading) =>
      texts.some((each) => reading === each || (each.length >= MIN_SECRET_LENGTH && reading.includes(each))),
    )
  }

  /** Whether a string or number is a secret, contains one, or is part of one. */
  isRevealedBy(value: string | number | bigint): boolean {
    if (typeof value !== 'string') return this.#remainingValues <= 0 || this.#texts.has(String(value))
    const text = value.trim().toLowerCase()
    return (
      this.occursIn(value) ||
      (text.length >= MIN_SECRET_LENGTH && this.#texts.values().some((each) => each.includes(text)))
    )
  }
}

/**
 * Returns the possible readings of a string, in lower case: the string itself, its URL-decoded form, and each
 * of its words decoded as base64 and as hexadecimal.
 */
function listDecodings(text: string): string[] {
  const words = text.length > MAX_ENCODED_BYTES ? [] : text.split(/[\s,;]+/)
  const encoded = words.filter((each) => each.length >= MIN_SECRET_LENGTH && /^[\w+/-]+=*$/.test(each))
  const decoded = encoded.flatMap((each) => [
    Buffer.from(each, 'base64').toString(),
    Buffer.from(each, 'hex').toString(),
  ])
  const readable = decoded.filter((each) => each.length >= MIN_SECRET_LENGTH && !/[\p{C}\uFFFD]/u.test(each))
  return [text, tryDecodeUri(text), ...readable].map((each) => each.toLowerCase())
}

function tryDecodeUri(text: string): string {
  try {
    return decodeURIComponent(text)
  } catch {
    return text
  }
}

/** Matches `password=…` and `"token": "…"` anywhere in a string. */
const NAME_VALUE_PAIR = /(?<![\w.-])([\w.-]+)["']?\s*[=:]\s*["']?([^\s"';&,]+)/g
/** Matches the credentials of an `Authorization` header. */
const AUTH_CREDENTIALS = /\b(?:basic|bearer|digest|negotiate)\s+(\S+)/gi

/**
 * Returns the secrets that a string identifies by itself: the value in `password=…`, the word after `Bearer`,
 * and the credentials in a URL.
 */
function findLabelledSecrets(text: string): string[] {
  const secretPairs = [...text.matchAll(NAME_VALUE_PAIR)].filter(([, name = '']) => isSecretName(name))
  const secrets = [
    ...secretPairs.map((each) => each[2] ?? ''),
    ...[...text.matchAll(AUTH_CREDENTIALS)].map((each) => each[1] ?? ''),
  ]
  hideUrlCredentials(text, (user) => secrets.push(user, user.slice(user.indexOf(':') + 1)))
  return secrets
}

/**
 * Whether a string labels a secret, as `password=…` and `Bearer …` do. Unlike {@link Secrets.occursIn}, it
 * ignores long words that look like keys.
 */
export function hasSecret(text: string): boolean {
  const hasSecretPair = text.matchAll(NAME_VALUE_PAIR).some(([, name = '']) => isSecretName(name))
  return hasSecretPair || text.matchAll(AUTH_CREDENTIALS).some(([, word = '']) => /\d|[a-z][A-Z]/.test(word))
}

/**
 * Hides the user and password of each URL in a string. A password may contain `@`, so everything up to the
 * last `@` is hidden.
 */
export function hideUrlCredentials(
  text: string,
  onCredentials: (user: string) => void = () => undefined,
): string {
  return text.replace(/\S+/g, (word) => {
    const start = word.includes('://') ? word.indexOf('://') + 3 : 0
    const user = word.slice(start, Math.max(start, word.lastIndexOf('@')))
    if (user === '' || user === HIDDEN || (start === 0 && !user.includes(':'))) return word
    onCredentials(user)
    return `${word.slice(0, start)}${HIDDEN}${word.slice(start + user.length)}`
  })
}

const ISO_DATE = /^\d{4}-\d\d-\d\dT[\d:.]+Z$/

function looksGenerated(word: string): boolean {
  return word.length >= 20 && /\d/.test(word) && /[a-z]/i.test(word) && !ISO_DATE.test(word)
}

/** Yields the fields of an object, without running getters or proxy traps. */
export function* readOwnFields(value: object, maxFields: number): Generator<[name: string, value: unknown]> {
  if (types.isProxy(value) || ArrayBuffer.isView(value)) return
  if (types.isMap(value)) {
    for (const [key, each] of [...Map.prototype.entries.call(value)].slice(0, maxFields))
      yield [String(key), each]
    return
  }
  if (types.isSet(value)) {
    for (const [index, each] of [...Set.prototype.values.call(value)].slice(0, maxFields).entries())
      yield [String(index), each]
    return
  }
  if (Array.isArray(value)) {
    for (let index = 0; index < Math.min(value.length, maxFields); index++)
      yield* readDataField(value, String(index))
    return
  }
  for (const name of Object.getOwnPropertyNames(value).slice(0, maxFields)) yield* readDataField(value, name)
}

function* readDataField(value: object, name: string): Generator<[name: string, value: unknown]> {
  const descriptor = findDescriptor(value, name)
  if (descriptor && 'value' in descriptor) yield [name, descriptor.value]
}

function findDescriptor(value: object, name: string): PropertyDescriptor | undefined {
  try {
    return Object.getOwnPropertyDescriptor(value, name)
  } catch {
    // The debugger's scopes throw for a variable that is not initialised yet, or that V8 has optimised away
    return undefined
  }
}
