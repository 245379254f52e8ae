import { types } from 'node:util'
import type { Fields } from '../common/errors.ts'
import { isError, isPlainPrototype, isUrl } from '../common/realms.ts'
import { HIDDEN, hasSecret, isSecretName, withoutUsers } from '../common/redaction.ts'
import { codecFor, isForbidden } from './type-codecs.ts'

/**
 * The fields that are skipped for an error sent as a value: stacks, and fields that the wire format has
 * itself.
 */
const OF_VALUES = new Set(['message', 'name', 'stack', 'cause', 'remoteStack'])
/** The fields that are skipped for a thrown error, and for a thrown `RemoteError`. */
const OF_THROWN = new Set([...OF_VALUES, 'data'])
const OF_REMOTE = new Set([...OF_THROWN, 'code', 'type', 'retry', 'delivered', 'fields'])
const NONE: ReadonlySet<string> = new Set()
const PLACES = { value: OF_VALUES, thrown: OF_THROWN, remote: OF_REMOTE }
/** The fields of `AggregateError` and `SuppressedError` that describe the failure, but are not enumerable. */
const INNER = ['errors', 'error', 'suppressed']
/** The fields in which libraries keep the failed request, command or statement, with its input and output. */
const MACHINERY =
  /^(config|options|request|response|req|res|headers|env|argv|args|spawnargs|cmd|command|escapedCommand|stdin|stdout|stderr|stdio|output|all|input|body|sql|query|parameters|params|bindings|values)$/i
/** Matches a line of a stack trace. */
const STACK = /(^|\n)\s*at .+:\d+:\d+/
const DEEPEST = 8
const MOST_VALUES = 1000
const LONGEST = 16_384

/** The fields of errors that were copied here, which are already sanitised. */
const copied = new WeakMap<Error, Fields | undefined>()

/**
 * Returns the own fields of an error or other thrown object, sanitised for callers; undefined if there are
 * none. A note replaces values that cannot be sent or must not be revealed: secrets (recognised by name or
 * content), stacks, and a library's record of the failed request or command.
 */
export function fieldsOfError(error: object, as: keyof typeof PLACES): Fields | undefined {
  if (copied.has(error as Error)) return copied.get(error as Error)
  return new FieldCopier().fieldsOf(error, PLACES[as], 0)
}

/** Copies and sanitises fields. It limits the number of values, because errors can refer to each other. */
class FieldCopier {
  #left = MOST_VALUES

  fieldsOf(source: object, told: ReadonlySet<string>, depth: number): Fields | undefined {
    const inner = isError(source) ? INNER.filter((each) => Object.hasOwn(source, each)) : []
    const names = new Set([...Object.keys(source), ...inner])
    const fields: Record<string, unknown> = {}
    for (const name of names) {
      if (told.has(name)) continue
      const value = this.#field(source, name, depth)
      if (value !== undefined && !isForbidden(name, value)) fields[name] = value
    }
    return Object.keys(fields).length > 0 ? fields : undefined
  }

  #field(source: object, name: string, depth: number): unknown {
    try {
      const value = (source as Record<string, unknown>)[name]
      if (typeof value === 'boolean' || value === null || value === undefined) return value
      if (isSecretName(name) || (isError(source) && MACHINERY.test(name))) return HIDDEN
      return this.#value(value, depth + 1)
    } catch {
      return '(cannot be read)'
    }
  }

  #value(value: unknown, depth: number): unknown {
    if (--this.#left < 0 || depth > DEEPEST) return '(left out: too much)'
    if (typeof value === 'string') return textIn(value)
    if (typeof value === 'function' || typeof value === 'symbol') return `(a ${typeof value})`
    if (typeof value !== 'object' || value === null || types.isDate(value)) return value
    if (Array.isArray(value)) return this.#list(value, depth)
    if (isError(value)) return this.#error(value, depth)
    return this.#collection(value, depth) ?? this.#object(value, depth)
  }

  #list(values: readonly unknown[], depth: number): unknown[] {
    return values.slice(0, this.#left + 1).map((each) => this.#value(each, depth + 1))
  }

  /** Copies a set, map, URL or regular expression. Returns undefined for other objects. */
  #collection(value: object, depth: number): unknown {
    if (types.isSet(value)) return new Set(this.#list([...value], depth))
    if (types.isMap(value)) {
      const entries = [...value].slice(0, this.#left + 1)
      return new Map(
        entries.map(([key, each]) => [this.#value(key, depth + 1), this.#named(key, each, depth)]),
      )
    }
    if (isUrl(value)) return textIn(value.href)
    if (types.isRegExp(value)) return textIn(String(value))
    return undefined
  }

  #named(name: unknown, value: unknown, depth: number): unknown {
    return typeof name === 'string' && isSecretName(name) ? HIDDEN : this.#value(value, depth + 1)
  }

  #object(value: object, depth: number): unknown {
    const prototype = Object.getPrototypeOf(value) as object | null
    if (prototype === null || isPlainPrototype(prototype)) return this.fieldsOf(value, NONE, depth) ?? {}
    return codecFor(prototype) ? value : `(an instance of ${value.constructor.name})`
  }

  #error(error: Error, depth: number): Error {
    const cause = error.cause === undefined ? undefined : { cause: this.#value(error.cause, depth + 1) }
    const copy = new Error(String(error.message), cause)
    copy.name = String(error.name)
    copied.set(copy, this.fieldsOf(error, OF_VALUES, depth))
    return copy
  }
}

function textIn(text: string): string {
  if (text.length > LONGEST) return `(left out: ${text.length} characters)`
  return STACK.test(text) || hasSecret(text) ? HIDDEN : withoutUsers(text)
}

/** Copies fields onto an error, except those whose names it already has. */
export function giveFields(error: Error, fields: Fields, enumerable: boolean): void {
  for (const [name, value] of Object.entries(fields)) {
    // Code that inspects the error would call a function such as `then` or `toJSON`
    if (name in error || typeof value === 'function') continue
    Object.defineProperty(error, name, { value, enumerable, configurable: true, writable: true })
  }
}
