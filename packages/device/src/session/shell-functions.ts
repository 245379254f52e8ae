import type { AnalysedProgram, AnalysedStatement } from './analysis.ts'
import { type Change, isLasting } from './shell-changes.ts'

/**
 * The shell functions that were defined in a session. A state change in a function's body, such as a
 * `cd`, is recorded only when the function is called.
 */
export class ShellFunctions {
  readonly #bodies: Map<string, AnalysedProgram[]>
  readonly #newBodies = new Map<string, AnalysedProgram[]>()
  /**
   * The commands that the statements may run in the shell itself, including the bodies of called functions.
   */
  readonly commands: readonly AnalysedProgram[]

  /** Combines the functions that `statements` define with the functions in `earlier`. */
  constructor(statements: readonly AnalysedStatement[], earlier?: ShellFunctions) {
    const all = statements.flatMap(({ commands }) => commands).filter((each) => !each.isInSubshell)
    for (const each of all) {
      const { functionName: name } = each
      if (name === undefined) continue
      this.#newBodies.getOrInsert(name, []).push(each)
    }
    this.#bodies = new Map(earlier ? earlier.#bodies : [])
    // Keep the old body as well as the new one. The redefinition may not take effect, because it may be
    // in a skipped branch or an inner shell
    for (const [name, body] of this.#newBodies) {
      const both = [...(this.#bodies.get(name) ?? []), ...body]
      const distinct = new Map(both.map((each) => [each.words.join(' ') + each.terminator, each]))
      this.#bodies.set(name, [...distinct.values()])
    }
    this.commands = this.#addCalled(all.filter((each) => each.functionName === undefined))
  }

  /**
   * The changes that `commands` may make to the shell's state.
   *
   * The list also includes each newly defined function that sets the directory, the user or a setting.
   * Such a function is tracked as a temporary variable called `name()`. If the session is lost, a later
   * call to the function then throws `ConnectionLost`.
   */
  get changes(): Change[] {
    const definitions = [...this.#newBodies]
      .filter(([, body]) => this.#addCalled(body).some(({ changes }) => changes.some(isLasting)))
      .map(([name]): Change => ({ kind: 'temporary', variable: `${name}()`, needsProbe: false }))
    return [...this.commands.flatMap(({ changes }) => changes), ...definitions]
  }

  /**
   * Returns `commands`, plus the commands of every shell function that they may call, directly or
   * indirectly. A command with a variable name, such as `$action`, is assumed to call all functions.
   */
  #addCalled(commands: readonly AnalysedProgram[]): AnalysedProgram[] {
    const all = [...commands]
    const uncalled = new Map(this.#bodies)
    // The loop also visits the commands that it appends to `all`, and so finds indirect calls
    for (const { name, words } of all)
      for (const each of /[$`]/.test(name) ? uncalled.keys() : words.join(' ').split(/[\s;&|]/)) {
        for (const command of uncalled.get(each) ?? []) all.push(command)
        uncalled.delete(each)
      }
    return all
  }
}
