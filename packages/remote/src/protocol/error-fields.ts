import { types } from 'node:util'
import type { Fields } from '../common/errors.ts'
import { isError, isPlainPrototype, isUrl } from '../common/realms.ts'
import { HIDDEN, hasSecret, hideUrlCredentials, isSecretName } from '../common/redaction.ts'
import { codecFor, isForbidden } from './type-codecs.ts'

/**
 * The properties that are left out of `fields` when an error is sent as a value. They are either stacks, or
 * are sent separately.
 */
const SKIPPED_FOR_VALUE = new Set(['message', 'name', 'stack', 'cause', 'remoteStack'])
/** The fields that are skipped for a thrown error, and for a thrown `RemoteError`. */
const SKIPPED_FOR_THROWN = new Set([...SKIPPED_FOR_VALUE, 'data'])
const SKIPPED_FOR_REMOTE = new Set([...SKIPPED_FOR_THROWN, 'code', 'type', 'retry', 'delivered', 'fields'])
const NOTHING_SKIPPED: ReadonlySet<string> = new Set()
const SKIPPED_FIELDS = { value: SKIPPED_FOR_VALUE, thrown: SKIPPED_FOR_THROWN, remote: SKIPPED_FOR_REMOTE }
/** The fields of `AggregateError` and `SuppressedError` that describe the failure, but are not enumerable. */
const NESTED_ERROR_FIELDS = ['errors', 'error', 'suppressed']
/** The fields in which libraries keep the failed request, command or statement, with its input and output. */
const REQUEST_FIELD_NAME =
  /^(config|options|request|response|req|res|headers|env|argv|args|spawnargs|cmd|command|escapedCommand|stdin|stdout|stderr|stdio|output|all|input|body|sql|query|parameters|params|bindings|values)$/i
/** Matches a line of a stack trace. */
const STACK_LINE = /(^|\n)\s*at .+:\d+:\d+/
const MAX_DEPTH = 8
const MAX_VALUES = 1000
const MAX_STRING_LENGTH = 16_384

/** The already sanitised fields of each error copy that {@link FieldCopier} has made. */
const fieldsOfCopies = new WeakMap<Error, Fields | undefined>()

/**
 * Returns the own fields of an error or other thrown object, in a form that is safe to send to callers.
 * Returns undefined if there are none.
 *
 * A value is replaced by a placeholder string if it cannot be sent or must not be revealed. The latter
 * applies to secrets (recognised by name or content), stacks, and a library's record of the failed request or
 * command.
 */
export function sanitizeErrorFields(error: object, as: keyof typeof SKIPPED_FIELDS): Fields | undefined {
  if (fieldsOfCopies.has(error as Error)) return fieldsOfCopies.get(error as Error)
  return new FieldCopier().copyFields(error, SKIPPED_FIELDS[as], 0)
}

/** Copies and sanitises fields. It limits the number of values, because errors can refer to each other. */
class FieldCopier {
  #remainingValues = MAX_VALUES

  copyFields(source: object, skipped: ReadonlySet<string>, depth: number): Fields | undefined {
    const nestedNames = isError(source)
      ? NESTED_ERROR_FIELDS.filter((each) => Object.hasOwn(source, each))
      : []
    const names = new Set([...Object.keys(source), ...nestedNames])
    const fields: Record<string, unknown> = {}
    for (const name of names) {
      if (skipped.has(name)) continue
      const value = this.#copyField(source, name, depth)
      if (value !== undefined && !isForbidden(name, value)) fields[name] = value
    }
    return Object.keys(fields).length > 0 ? fields : undefined
  }

  #copyField(source: object, name: string, depth: number): unknown {
    try {
      const value = (source as Record<string, unknown>)[name]
      if (typeof value === 'boolean' || value === null || value === undefined) return value
      if (isSecretName(name) || (isError(source) && REQUEST_FIELD_NAME.test(name))) return HIDDEN
      return this.#copyValue(value, depth + 1)
    } catch {
      return '(cannot be read)'
    }
  }

  #copyValue(value: unknown, depth: number): unknown {
    if (--this.#remainingValues < 0 || depth > MAX_DEPTH) return '(left out: too much)'
    if (typeof value === 'string') return sanitizeString(value)
    if (typeof value === 'function' || typeof value === 'symbol') return `(a ${typeof value})`
    if (typeof value !== 'object' || value === null || types.isDate(value)) return value
    if (Array.isArray(value)) return this.#copyArray(value, depth)
    if (isError(value)) return this.#copyError(value, depth)
    return this.#copyCollection(value, depth) ?? this.#copyObject(value, depth)
  }

  #copyArray(values: readonly unknown[], depth: number): unknown[] {
    return values.slice(0, this.#remainingValues + 1).map((each) => this.#copyValue(each, depth + 1))
  }

  /** Copies a set, map, URL or regular expression. Returns undefined for other objects. */
  #copyCollection(value: object, depth: number): unknown {
    if (types.isSet(value)) return new Set(this.#copyArray([...value], depth))
    if (types.isMap(value)) {
      const entries = [...value].slice(0, this.#remainingValues + 1)
      return new Map(
        entries.map(([key, each]) => [this.#copyValue(key, depth + 1), this.#copyMapValue(key, each, depth)]),
      )
    }
    if (isUrl(value)) return sanitizeString(value.href)
    if (types.isRegExp(value)) return sanitizeString(String(value))
    return undefined
  }

  #copyMapValue(name: unknown, value: unknown, depth: number): unknown {
    return typeof name === 'string' && isSecretName(name) ? HIDDEN : this.#copyValue(value, depth + 1)
  }

  #copyObject(value: object, depth: number): unknown {
    const prototype = Object.getPrototypeOf(value) as object | null
    if (prototype === null || isPlainPrototype(prototype))
      return this.copyFields(value, NOTHING_SKIPPED, depth) ?? {}
    return codecFor(prototype) ? value : `(an instance of ${value.constructor.name})`
  }

  #copyError(error: Error, depth: number): Error {
    const cause = error.cause === undefined ? undefined : { cause: this.#copyValue(error.cause, depth + 1) }
    const copy = new Error(String(error.message), cause)
    copy.name = String(error.name)
    fieldsOfCopies.set(copy, this.copyFields(error, SKIPPED_FOR_VALUE, depth))
    return copy
  }
}

function sanitizeString(text: string): string {
  if (text.length > MAX_STRING_LENGTH) return `(left out: ${text.length} characters)`
  return STACK_LINE.test(text) || hasSecret(text) ? HIDDEN : hideUrlCredentials(text)
}

/** Copies fields onto an error, without overwriting or shadowing any of its properties. */
export function assignFields(error: Error, fields: Fields, enumerable: boolean): void {
  for (const [name, value] of Object.entries(fields)) {
    // Skip functions. A field such as `then` or `toJSON` would be called by code that merely inspects the
    // error
    if (name in error || typeof value === 'function') continue
    Object.defineProperty(error, name, { value, enumerable, configurable: true, writable: true })
  }
}
