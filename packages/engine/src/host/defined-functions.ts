/** Tracks the functions that each program has defined in an engine's process, by their group-wide ids. */
export class DefinedFunctions<Program> {
  readonly #ids = new Map<Program, Set<number>>()

  add(program: Program, id: number): void {
    this.#ids.set(program, (this.#ids.get(program) ?? new Set<number>()).add(id))
  }

  delete(program: Program, id: number): void {
    this.#ids.get(program)?.delete(id)
  }

  /** Forgets the functions of the programs that no longer need them, and returns their ids. */
  takeAbandoned(isNeededBy: (program: Program) => boolean): number[] {
    const abandoned = [...this.#ids].filter(([program]) => !isNeededBy(program))
    for (const [program] of abandoned) this.#ids.delete(program)
    return abandoned.flatMap(([, ids]) => [...ids])
  }

  clear(): void {
    this.#ids.clear()
  }
}
