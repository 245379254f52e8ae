import { fstatSync, writeFileSync } from 'node:fs'

/**
 * If stdout is a file, makes each write either complete or emit an error. After a partial write, for example
 * on a full disk, Node.js would silently drop the remaining bytes.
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
  // Wait one more iteration, because the stream emits the error of a failed write asynchronously
  await new Promise(setImmediate)
}
