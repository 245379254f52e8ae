import { KIND, type Outgoing } from '../message/message.ts'
import type { KnownFunction } from '../tasks/known.ts'

/** Functions that an engine keeps. It has far fewer tasks at once, so none of these misses its function. */
const MOST = 10_000
const LONGEST_NAME = 60
const NONE: readonly Outgoing[] = []

/** Which functions an engine was told of. A program may make new ones without end, such as `python(`lambda x: x * ${factor}`)`. */
export class Introductions {
  /** Their numbers; the one that was used last is at the end. */
  readonly #known = new Set<number>()
  /** Those that it has not loaded yet. */
  readonly loading = new Set<number>()
  #latest = 0

  /** What the engine must be told before it gets a task that uses the function. */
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

  /** What the engine must be told so that it releases a function and its arguments. */
  forget(id: number): readonly Outgoing[] {
    if (id === this.#latest) this.#latest = 0
    this.loading.delete(id)
    return this.#known.delete(id) ? [{ kind: KIND.DEFINE, task: id, body: 'null' }] : NONE
  }

  /** The engine's new process knows none. */
  clear(): void {
    this.#known.clear()
    this.loading.clear()
    this.#latest = 0
  }
}

function definitionOf({ id, name, definition, binding }: KnownFunction): Outgoing {
  // A host reads the first two for its metrics. Of the URL of a module, the file says enough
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
