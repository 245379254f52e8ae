import { types } from 'node:util'
import type { Fields } from '../common/errors.ts'
import { isError, isPlainPrototype, isUrl } from '../common/realms.ts'
import { HIDDEN, hasSecret, isSecretName, withoutUsers } from '../common/redaction.ts'
import { codecFor, isForbidden } from './type-codecs.ts'

/** Fields with a place of their own in what is sent for an error that is a value, and stacks. */
const OF_VALUES = new Set(['message', 'name', 'stack', 'cause', 'remoteStack'])
/** Those of an error that is thrown, and of a `RemoteError` that is. */
const OF_THROWN = new Set([...OF_VALUES, 'data'])
const OF_REMOTE = new Set([...OF_THROWN, 'code', 'type', 'retry', 'delivered', 'fields'])
const NONE: ReadonlySet<string> = new Set()
const PLACES = { value: OF_VALUES, thrown: OF_THROWN, remote: OF_REMOTE }
/** Fields that are not enumerable, and are part of what went wrong: of `AggregateError` and `SuppressedError`. */
const INNER = ['errors', 'error', 'suppressed']
/** Where libraries keep what a program has sent, run or read when it failed: requests, commands, statements and their values. */
const MACHINERY =
  /^(config|options|request|response|req|res|headers|env|argv|args|spawnargs|cmd|command|escapedCommand|stdin|stdout|stderr|stdio|output|all|input|body|sql|query|parameters|params|bindings|values)$/i
/** A line of a stack. */
const STACK = /(^|\n)\s*at .+:\d+:\d+/
const DEEPEST = 8
const MOST_VALUES = 1000
const LONGEST = 16_384

/** What errors have that were copied here: that was looked at already. */
const copied = new WeakMap<Error, Fields | undefined>()

/**
 * The own fields of an error, or of another object that was thrown, as callers may know them; undefined without any. What must not be told, or
 * cannot travel, is replaced by a text that says so: secrets, by their names or because a text looks like one; stacks; what a library keeps about
 * the request or command that failed.
 */
export function fieldsOfError(error: object, as: keyof typeof PLACES): Fields | undefined {
  if (copied.has(error as Error)) return copied.get(error as Error)
  return new FieldCopier().fieldsOf(error, PLACES[as], 0)
}

/** Copies what may be told. Errors can have each other as fields, so it copies so many values at most. */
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

  /** What is no list, but holds values or text. */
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

/** Gives an error fields under their own names, unless it has something else there. */
export function giveFields(error: Error, fields: Fields, enumerable: boolean): void {
  for (const [name, value] of Object.entries(fields)) {
    // A function would be called by who looks at the error: then, toJSON
    if (name in error || typeof value === 'function') continue
    Object.defineProperty(error, name, { value, enumerable, configurable: true, writable: true })
  }
}
