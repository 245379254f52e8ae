import { fstatSync, writeFileSync } from 'node:fs'

/**
 * Makes stdout emit an error if it is a file that takes only a part of a write, as on a full disk. Node.js
 * drops the rest in silence.
 */
export function completeFileWrites(): void {
  if (!fstatSync(1).isFile()) return
  process.stdout._write = (chunk: Buffer, _, done) => {
    try {
      writeFileSync(1, chunk)
    } catch (error) {
      return done(error as Error)
    }
    done()
  }
}

/** Resolves when stdout has written everything, or has emitted its error. */
export async function flushStdout(): Promise<void> {
  const { stdout } = process
  if (stdout.writableLength > 0) await new Promise<void>((resolve) => void stdout.write('', () => resolve()))
  // An error is emitted a moment after its write
  await new Promise(setImmediate)
}
