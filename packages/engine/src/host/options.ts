/** The options for one engine process. They are also the body of the START message. */
export interface EngineOptions {
  language: 'node' | 'python'
  /** The interpreter. */
  command?: string | undefined
  /** Arguments for the interpreter. */
  args?: readonly string[] | undefined
  env?: Readonly<Record<string, string>> | undefined
  /** The working directory, from which modules are resolved. */
  cwd?: string | undefined
  /** The maximum number of concurrent tasks. */
  concurrency: number
  /** The thread limit for numeric libraries. */
  threads?: number | undefined
  /** Whether the engine reports its memory use before each reply. */
  watchesMemory?: true | undefined
  /** How many microseconds the engine polls for a message before it sleeps. */
  spin?: number | undefined
  /** Whether the new process replaces an earlier process that is still finishing its streams or tasks. */
  isSuccessor?: true | undefined
}

/**
 * The maximum number of retired processes per engine. A retired process has been replaced, and runs only
 * until its open streams and its tasks end.
 */
export const MAX_RETIRED_PROCESSES = 8
