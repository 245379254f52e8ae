import { KIND } from '../message/message.ts'
import { say } from './answers.ts'

/** The minimum interval between memory reports. */
const PAUSE = 1000
const isWatched = process.argv.includes('--watch-memory')
let last = Number.NEGATIVE_INFINITY

/**
 * Reports this process's memory use to the program, unless it was reported recently.
 *
 * @param now the current time from `performance.now()`
 */
export function tellMemory(now: number): void {
  if (now - last < PAUSE) return
  last = now
  tell()
}

/** Reports the memory use if the program has set `maxMemory`. Called before each reply. */
export function tellWatchedMemory(): void {
  if (isWatched) tell()
}

function tell(): void {
  say({ kind: KIND.STATUS, task: 0, body: String(process.memoryUsage.rss()) })
}
