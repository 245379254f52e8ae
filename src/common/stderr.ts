import { writeSync } from 'node:fs'

/** Writes synchronously, because asynchronous writes are lost at exit. A closed or full stderr is ignored. */
export function writeToStderr(text: string): void {
  try {
    writeSync(2, text)
  } catch {
    // A failure of stderr cannot be reported anywhere
  }
}
