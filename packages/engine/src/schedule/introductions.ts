import { KIND, type Outgoing } from '../message/message.ts'
import type { KnownFunction } from '../tasks/known.ts'

/**
 * The maximum number of functions that an engine keeps. It has far fewer jobs in flight, so a function in use
 * is never evicted.
 */
const MOST = 10_000
const LONGEST_NAME = 60
const NONE: readonly Outgoing[] = []

/**
 * Tracks the functions that an engine has received. Old ones are evicted, because a program can create any
 * number of them, for example by calling `python()` with a template string.
 */
export class Introductions {
  /** The function ids, least recently used first. */
  readonly #known = new Set<number>()
  /** The ids of the functions that the engine has not finished loading. */
  readonly loading = new Set<number>()
  #latest = 0

  /** Returns the messages to send before a task that uses this function. */
  messagesFor(uses: KnownFunction): readonly Outgoing[] {
    const { id } = uses
    if (id === this.#latest) return NONE
    this.#latest = id
    const isKnown = this.#known.delete(id)
    this.#known.add(id)
    if (isKnown) return NONE
    if (uses.definition.kind !== 'source') this.loading.add(id)
    const [oldest = id] = this.#known
    return [definitionOf(uses), ...(this.#known.size > MOST ? this.forget(oldest) : NONE)]
  }

  /** Returns the messages that make the engine release a function and its arguments. */
  forget(id: number): readonly Outgoing[] {
    if (id === this.#latest) this.#latest = 0
    this.loading.delete(id)
    return this.#known.delete(id) ? [{ kind: KIND.DEFINE, task: id, body: 'null' }] : NONE
  }

  /** Forgets all functions, because the engine has a new process. */
  clear(): void {
    this.#known.clear()
    this.loading.clear()
    this.#latest = 0
  }
}

function definitionOf({ id, name, definition, binding }: KnownFunction): Outgoing {
  // `use` and `name` come first, because the host reads them for its metrics. A module's URL is shortened to
  // its file name
  const shortName = name.slice(name.lastIndexOf('/') + 1).slice(-LONGEST_NAME)
  const body = JSON.stringify({ use: binding?.use, name: shortName, ...definition, announce: true })
  if (binding === undefined) return { kind: KIND.DEFINE, task: id, body }
  return {
    kind: KIND.DEFINE,
    task: id,
    body: `${body.slice(0, -1)},"args":${binding.args}}`,
    frames: binding.frames,
  }
}
