import { KIND } from '../message/message.ts'
import { say } from './answers.ts'

/** Milliseconds between two messages. */
const PAUSE = 1000
const isWatched = process.argv.includes('--watch-memory')
let last = Number.NEGATIVE_INFINITY

/**
 * Tells the program how much memory this process has, unless it was told lately.
 *
 * @param now as `performance.now()` gives it
 */
export function tellMemory(now: number): void {
  if (now - last < PAUSE) return
  last = now
  tell()
}

/** Tells it before each answer, if the program has set `maxMemory`. */
export function tellWatchedMemory(): void {
  if (isWatched) tell()
}

function tell(): void {
  say({ kind: KIND.STATUS, task: 0, body: String(process.memoryUsage.rss()) })
}
