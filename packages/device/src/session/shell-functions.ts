import type { AnalysedProgram, AnalysedStatement } from './analysis.ts'
import { type Change, isLasting } from './shell-changes.ts'

/**
 * The shell functions that a session's commands have defined. The changes in a function's body count only
 * when the function is called.
 */
export class ShellFunctions {
  readonly #bodies: Map<string, AnalysedProgram[]>
  readonly #newBodies = new Map<string, AnalysedProgram[]>()
  /**
   * The commands that the statements may run in the shell itself, including the bodies of called functions.
   */
  readonly commands: readonly AnalysedProgram[]

  /** Adds the definitions in `statements` to the earlier ones. */
  constructor(statements: readonly AnalysedStatement[], earlier?: ShellFunctions) {
    const all = statements.flatMap(({ commands }) => commands).filter((each) => !each.isInSubshell)
    for (const each of all) {
      const { functionName: name } = each
      if (name === undefined) continue
      if (!this.#newBodies.has(name)) this.#newBodies.set(name, [])
      this.#newBodies.get(name)?.push(each)
    }
    this.#bodies = new Map(earlier ? earlier.#bodies : [])
    // An earlier body still counts, because the new definition may be in a skipped branch or an inner shell
    for (const [name, body] of this.#newBodies) {
      const both = [...(this.#bodies.get(name) ?? []), ...body]
      const distinct = new Map(both.map((each) => [each.words.join(' ') + each.terminator, each]))
      this.#bodies.set(name, [...distinct.values()])
    }
    this.commands = this.#addCalled(all.filter((each) => each.functionName === undefined))
  }

  /**
   * The changes that `commands` may make. Defining a function also counts as a change if the function
   * changes the directory, the user or a setting. The definition is tracked as a temporary variable called
   * `name()`, so that calling the function after the session was lost throws `ConnectionLost`.
   */
  get changes(): Change[] {
    const definitions = [...this.#newBodies]
      .filter(([, body]) => this.#addCalled(body).some(({ changes }) => changes.some(isLasting)))
      .map(([name]): Change => ({ kind: 'temporary', variable: `${name}()`, needsProbe: false }))
    return [...this.commands.flatMap(({ changes }) => changes), ...definitions]
  }

  /**
   * Returns `commands` and the bodies of all functions that they mention, directly or indirectly. A command
   * such as `$action` may call any function.
   */
  #addCalled(commands: readonly AnalysedProgram[]): AnalysedProgram[] {
    const [all, uncalled] = [[...commands], new Map(this.#bodies)]
    // Iterating over an array also visits the items added during the loop
    for (const { name, words } of all)
      for (const each of /[$`]/.test(name) ? uncalled.keys() : words.join(' ').split(/[\s;&|]/)) {
        for (const command of uncalled.get(each) ?? []) all.push(command)
        uncalled.delete(each)
      }
    return all
  }
}
