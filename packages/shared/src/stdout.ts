import { fstatSync, writeFileSync } from 'node:fs'
import { STAT_OPTIONS } from './stat-options.ts'

/**
 * If stdout is a file, ensures that each write either stores all its bytes or emits an error. By
 * default, Node.js silently drops the rest of a partial write, for example if the disk is full.
 */
export function completeFileWrites(): void {
  if (!fstatSync(1, STAT_OPTIONS).isFile()) return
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
