import type { BigIntStats } from 'node:fs'

/** For this many milliseconds after a change, a file can change again without getting a new timestamp. */
const TIMESTAMP_RESOLUTION_MS = 100

let recentChangeCount = 0

/**
 * Returns a string that changes whenever the file changes. If the last change is too recent for the timestamps
 * to be reliable, every call returns a different string.
 */
export function fileFingerprint({ ino, size, mtimeNs, ctimeNs, ctimeMs }: BigIntStats): string {
  const isRecent = Math.abs(Date.now() - Number(ctimeMs)) < TIMESTAMP_RESOLUTION_MS
  return `${ino} ${size} ${mtimeNs} ${ctimeNs}${isRecent ? `?${recentChangeCount++}` : ''}`
}
