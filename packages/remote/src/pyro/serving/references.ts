import { randomBytes } from 'node:crypto'
import { asPyroProxy } from '../calling/route.ts'
import { FUNCTION_MEMBERS, serialiseProxy } from '../metadata.ts'
import { formatUri, type Location } from '../uri.ts'
import type { Dict } from '../values/python.ts'

/**
 * Returns a random id. It must be unguessable, because any client that knows an id may use the object or
 * stream that has it.
 */
export function randomId(prefix: string): string {
  return prefix + randomBytes(16).toString('hex')
}

/** All objects and functions that Python can call by reference through one listener, keyed by id. */
export type ReferenceIndex<Owner> = Map<string, { readonly value: object; readonly owner: Owner }>

const MAX_REFERENCES = 10_000

/** The objects and functions that one owner has passed to Python by reference. */
export class References<Owner> {
  readonly #index: ReferenceIndex<Owner>
  readonly #owner: Owner
  readonly #onEvict: ((value: object) => void) | undefined
  /** Ordered from least to most recently sent. */
  readonly #ids = new Map<object, string>()

  constructor(index: ReferenceIndex<Owner>, owner: Owner, onEvict?: (value: object) => void) {
    this.#index = index
    this.#owner = owner
    this.#onEvict = onEvict
  }

  get size(): number {
    return this.#ids.size
  }

  /** Registers a value, and returns a Python proxy for it at `location`. */
  export(value: object, location: Location): Dict {
    const proxy = asPyroProxy(value)
    if (proxy) return proxy
    const id = this.#ids.get(value) ?? randomId('obj_')
    this.#ids.delete(value)
    this.#ids.set(value, id)
    this.#index.set(id, { value, owner: this.#owner })
    for (const [oldest, oldestId] of this.#ids) {
      if (this.#ids.size <= MAX_REFERENCES) break
      this.#ids.delete(oldest)
      this.#index.delete(oldestId)
      this.#onEvict?.(oldest)
    }
    return serialiseProxy(formatUri(id, location), typeof value === 'function' ? FUNCTION_MEMBERS : undefined)
  }

  clear(): void {
    for (const id of this.#ids.values()) this.#index.delete(id)
    this.#ids.clear()
  }
}
