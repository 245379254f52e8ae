import { writeFileSync } from 'node:fs'
import { join } from 'node:path'

/** A shell script that runs an interpreter. */
export interface Wrapper {
  /** The script's path. */
  readonly command: string
  /** Makes the script fail once. Later starts succeed, so the engine is not down if the test stalls. */
  failNextStart(): void
}

/** Writes a wrapper for the interpreter of a language. */
export function writeWrapper(folder: string, language: 'node' | 'python'): Wrapper {
  const command = join(folder, 'wrapper')
  const marker = join(folder, 'fail')
  const interpreter = language === 'node' ? process.execPath : 'python3'
  const script = `#!/bin/sh\nif rm '${marker}' 2> /dev/null; then exit 3; fi\nexec '${interpreter}' "$@"\n`
  writeFileSync(command, script, { mode: 0o755 })
  return { command, failNextStart: () => writeFileSync(marker, '') }
}
