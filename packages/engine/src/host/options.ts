/** How engines are started. */
export interface EngineOptions {
  language: 'node' | 'python'
  /** The interpreter. */
  command?: string | undefined
  /** Arguments for the interpreter. */
  args?: readonly string[] | undefined
  env?: Readonly<Record<string, string>> | undefined
  /** The working folder, where modules are looked for. */
  cwd?: string | undefined
  /** So many tasks may overlap. */
  concurrency: number
  /** For its numeric libraries. */
  threads?: number | undefined
  /** Whether it reports its memory before each answer. */
  watchesMemory?: true | undefined
  /** Microseconds that it polls for a message before it sleeps. Older hosts ignore it. */
  spin?: number | undefined
  /** Whether it takes over from a process of the same engine that still has streams. */
  isSuccessor?: true | undefined
}

/** The maximum number of processes of an engine that have a successor, and only finish their streams. */
export const MOST_RETIRED = 8
