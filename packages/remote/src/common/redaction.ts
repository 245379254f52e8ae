import { types } from 'node:util'

/** Matches the names of variables and fields that may hold secrets. It errs on the side of hiding. */
const SECRET_NAME =
  /pass|phrase|pw|secret|token|jwt|key|cred|auth(?!or(?!i))|cookie|session|signature|private|bearer|csrf|xsrf|salt|seed|mnemonic|dsn|conn\w*str|iban|cvc|cvv/i
/** Secret names that must match a whole word, because many harmless names contain them. */
const SECRET_WORD = /(?<![a-z])(pin|t?otp|tan|sid|ssn|pat|card)(?![a-z])/i
/** Environment variables that hold locations, although their names look secret. */
const PLACE = /^(OLD)?PWD$|^SSH_AUTH_SOCK$|^(XDG|DBUS)_/
/** Shorter secrets occur in too many strings by chance, so they must match a whole string. */
const SHORTEST = 4
const DEEPEST = 4
/** The maximum number of values to inspect. More would take too long. */
const MOST_VALUES = 20_000
/** Longer values are not encoded or decoded to find other spellings of a secret. */
const MOST_BYTES = 4096
export const HIDDEN = '(hidden)'

/** Whether a value with that name is hidden. */
export function isSecretName(name: string): boolean {
  return SECRET_NAME.test(name) || SECRET_WORD.test(name.replace(/(?<=[a-z\d])(?=[A-Z])/g, '_'))
}

/**
 * A collection of secret strings: the values with secret names in the functions on the stack, their objects,
 * their modules and the environment. These strings are hidden everywhere. So are their substrings, strings
 * that contain them, and their forms in another case, base64, hexadecimal or URL encoding. Other
 * transformations are not recognised.
 */
export class Secrets {
  readonly #texts = new Set<string>()
  readonly #seen = new Set<object>()
  /** The objects that were visited as part of a secret. */
  readonly #hidden = new Set<object>()
  #left = MOST_VALUES

  addEnvironment(): void {
    for (const [name, value = ''] of Object.entries(process.env))
      if (value.length >= SHORTEST) this.#addText(value, isSecretName(name) && !PLACE.test(name))
  }

  /**
   * Collects the secrets in a value; with `isSecret`, the whole value is secret. Compilers may keep each
   * private field in a WeakMap, from which the entry for `self` is read.
   */
  add(value: unknown, self: unknown, isSecret: boolean = false, depth: number = 0): void {
    if (typeof value === 'string') this.#addText(value, isSecret)
    if (isSecret && (typeof value === 'number' || typeof value === 'bigint')) this.#texts.add(String(value))
    const seen = isSecret ? this.#hidden : this.#seen
    if (typeof value !== 'object' || value === null || depth > DEEPEST || seen.has(value)) return
    if (types.isProxy(value)) return
    if (types.isWeakMap(value)) {
      this.add(value.get(Object(self) as object), self, isSecret, depth + 1)
      return
    }
    seen.add(value)
    if (value instanceof URL) this.#addText(String(Reflect.get(URL.prototype, 'href', value)), isSecret)
    if (isSecret && ArrayBuffer.isView(value)) this.#addBytes(value)
    for (const [name, each] of fieldsOf(value, this.#left)) {
      if (--this.#left <= 0) return
      this.add(each, self, isSecret || isSecretName(name), depth + 1)
    }
  }

  #addText(text: string, isSecret: boolean): void {
    for (const secret of isSecret ? [text] : secretsIn(text))
      for (const each of readingsOf(secret)) if (each !== '') this.#texts.add(each)
  }

  #addBytes({ buffer, byteOffset, byteLength }: ArrayBufferView): void {
    if (byteLength > MOST_BYTES) return
    const bytes = Buffer.from(buffer, byteOffset, byteLength)
    for (const encoding of ['utf8', 'hex', 'base64'] as const) this.#addText(bytes.toString(encoding), true)
  }

  /**
   * Whether a string contains a secret, or a word that looks like a generated key. If the limit of values was
   * reached, every string counts as secret.
   */
  isIn(text: string): boolean {
    if (this.#left <= 0) return true
    if (secretsIn(text).length > 0 || text.split(/\s+/).some(looksMade)) return true
    const all = [...this.#texts]
    return readingsOf(text).some((reading) =>
      all.some((each) => reading === each || (each.length >= SHORTEST && reading.includes(each))),
    )
  }

  /** Whether a string or number is a secret, contains one, or is part of one. */
  isTold(value: string | number | bigint): boolean {
    if (typeof value !== 'string') return this.#left <= 0 || this.#texts.has(String(value))
    const text = value.trim().toLowerCase()
    return (
      this.isIn(value) || (text.length >= SHORTEST && [...this.#texts].some((each) => each.includes(text)))
    )
  }
}

/** Returns a string with its URL-decoded form and its base64 and hex words decoded, all in lower case. */
function readingsOf(text: string): string[] {
  const words = text.length > MOST_BYTES ? [] : text.split(/[\s,;]+/)
  const encoded = words.filter((each) => each.length >= SHORTEST && /^[\w+/-]+=*$/.test(each))
  const decoded = encoded.flatMap((each) => [
    Buffer.from(each, 'base64').toString(),
    Buffer.from(each, 'hex').toString(),
  ])
  const readable = decoded.filter((each) => each.length >= SHORTEST && !/[\p{C}\uFFFD]/u.test(each))
  return [text, unescaped(text), ...readable].map((each) => each.toLowerCase())
}

function unescaped(text: string): string {
  try {
    return decodeURIComponent(text)
  } catch {
    return text
  }
}

/** Matches `password=…` and `"token": "…"` anywhere in a string. */
const NAMED = /(?<![\w.-])([\w.-]+)["']?\s*[=:]\s*["']?([^\s"';&,]+)/g
/** Matches the credentials of an `Authorization` header. */
const SCHEME = /\b(?:basic|bearer|digest|negotiate)\s+(\S+)/gi

/** Returns the parts of a string that its own content marks as secret, such as `password=…`. */
function secretsIn(text: string): string[] {
  const named = [...text.matchAll(NAMED)].filter(([, name = '']) => isSecretName(name))
  const found = [
    ...named.map((each) => each[2] ?? ''),
    ...[...text.matchAll(SCHEME)].map((each) => each[1] ?? ''),
  ]
  withoutUsers(text, (user) => found.push(user, user.slice(user.indexOf(':') + 1)))
  return found
}

/**
 * Whether a string labels a secret, as `password=…` and `Bearer …` do. Unlike {@link Secrets.isIn}, it
 * ignores long words that look like keys.
 */
export function hasSecret(text: string): boolean {
  const named = [...text.matchAll(NAMED)].some(([, name = '']) => isSecretName(name))
  return named || [...text.matchAll(SCHEME)].some(([, word = '']) => /\d|[a-z][A-Z]/.test(word))
}

/**
 * Hides the user and password of each URL in a string. A password may contain any character, so it ends at
 * the last `@`.
 */
export function withoutUsers(text: string, tell: (user: string) => void = () => undefined): string {
  return text.replace(/\S+/g, (word) => {
    const start = word.includes('://') ? word.indexOf('://') + 3 : 0
    const user = word.slice(start, Math.max(start, word.lastIndexOf('@')))
    if (user === '' || user === HIDDEN || (start === 0 && !user.includes(':'))) return word
    tell(user)
    return `${word.slice(0, start)}${HIDDEN}${word.slice(start + user.length)}`
  })
}

const DATE = /^\d{4}-\d\d-\d\dT[\d:.]+Z$/

function looksMade(word: string): boolean {
  return word.length >= 20 && /\d/.test(word) && /[a-z]/i.test(word) && !DATE.test(word)
}

/** Yields the fields of an object, without running getters or proxy traps. */
export function* fieldsOf(value: object, most: number): Generator<[name: string, value: unknown]> {
  if (types.isProxy(value) || ArrayBuffer.isView(value)) return
  if (types.isMap(value)) {
    for (const [key, each] of [...Map.prototype.entries.call(value)].slice(0, most)) yield [String(key), each]
    return
  }
  if (types.isSet(value)) {
    for (const [index, each] of [...Set.prototype.values.call(value)].slice(0, most).entries())
      yield [String(index), each]
    return
  }
  if (Array.isArray(value)) {
    for (let index = 0; index < Math.min(value.length, most); index++) yield* field(value, String(index))
    return
  }
  for (const name of Object.getOwnPropertyNames(value).slice(0, most)) yield* field(value, name)
}

function* field(value: object, name: string): Generator<[name: string, value: unknown]> {
  const own = Object.getOwnPropertyDescriptor(value, name)
  if (own && 'value' in own) yield [name, own.value]
}
