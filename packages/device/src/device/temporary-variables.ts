import type { Command } from '../session/analysis.ts'
import type { Change } from '../session/shell-changes.ts'

/**
 * Tracks the shell variables that a command sets for its own use, such as a loop counter. If the
 * session ends, their loss is reported only when a later command reads one of these variables.
 */
export class TemporaryVariables {
  /** Maps each variable's name to the ID of the outermost shell in which it is set. */
  readonly #present = new Map<string, number>()
  readonly #lost = new Set<string>()

  /**
   * Records the variables that a command has set, and forgets the variables of inner shells that have ended.
   */
  add(changes: readonly Change[], shellId: number): void {
    for (const [name, id] of this.#present) if (id > shellId) this.#present.delete(name)
    for (const { variable: name = '' } of changes) this.#present.set(name, this.#present.get(name) ?? shellId)
  }

  /** Records that the session has ended. */
  loseAll(): void {
    for (const name of this.#present.keys()) this.#lost.add(name)
    this.#present.clear()
  }

  /**
   * Returns the name of a lost variable that `command` would read without setting it first, or null if
   * there is none. Each name is returned only once.
   */
  takeLost(command: Command): string | null {
    if (this.#lost.size === 0) return null
    const accesses = command.statements.flatMap((each) => each.accesses)
    const set = new Set<string>()
    const setAnywhere = new Set<string>()
    const missing: string[] = []
    for (const { kind, name, isInSubshell, isInFunction } of accesses) {
      if (kind === 'set') setAnywhere.add(name)
      if (kind === 'set' && !isInSubshell) set.add(name)
      if (!isInFunction && !(isInSubshell ? setAnywhere : set).has(name)) missing.push(name)
    }
    // The loop above skips variables that are read inside a function, because the function may be called
    // much later. These variables are missing only if the command never sets them
    for (const { name } of accesses) if (!setAnywhere.has(name)) missing.push(name)
    const [first = null] = missing.filter((name) => this.#lost.delete(name))
    if (first === null) for (const name of set) this.#lost.delete(name)
    return first
  }

  clear(): void {
    this.#present.clear()
    this.#lost.clear()
  }
}
