import { KIND } from '../message/message.ts'
import { sendToHost } from './replies.ts'

/** The minimum interval between memory reports. */
const REPORT_INTERVAL_MS = 1000
const isWatched = process.argv.includes('--watch-memory')
let lastReportTime = Number.NEGATIVE_INFINITY

/**
 * Reports this process's memory use to the program, unless it was reported recently.
 *
 * @param now the current time from `performance.now()`
 */
export function reportMemory(now: number): void {
  if (now - lastReportTime < REPORT_INTERVAL_MS) return
  lastReportTime = now
  sendStatus()
}

/** Reports the memory use if the program has set `maxMemory`. Called before each reply. */
export function reportMemoryIfWatched(): void {
  if (isWatched) sendStatus()
}

function sendStatus(): void {
  sendToHost({ kind: KIND.STATUS, task: 0, body: String(process.memoryUsage.rss()) })
}
