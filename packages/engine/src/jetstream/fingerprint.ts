// Each result is stored with a hash of its item, so that a resumed batch can tell whether its items have changed.
// The results that any release has stored must still match their items.

import { createHash, hash } from 'node:crypto'
import { isDeepStrictEqual } from 'node:util'
import { readMessage, unpackTask } from './payload.ts'

/** The marks of masks and zones, also inside a JSON string. Some stored tasks lack them. */
const MARKS = /(?<=\]),\\?"\$(?:mask\\?":true|zones\\?":\[[^\]]*\])(?=\})/g
/** The types of a table's columns. Some stored tasks lack them. */
const COLUMN_TYPES = /(?<=\]\]\]),\\"types\\":\[[\w\\",]*\](?=\})/g

/** Returns a hash that identifies a task's item, regardless of its function. */
export function computeFingerprint(task: Uint8Array): number {
  const [body = Buffer.alloc(0), ...frames] = readMessage(task).frames
  // Most tasks have no marks, and need no copy
  const mayHaveMarks = body.includes('$mask') || body.includes('$zones')
  return hashItem([mayHaveMarks ? remove(body, MARKS) : body, ...frames])
}

/** Returns the other fingerprints that a stored result may have: with the marks, or without the column types. */
function computeOtherFingerprints(task: Uint8Array): number[] {
  const [body = Buffer.alloc(0), ...frames] = readMessage(task).frames
  return [body, remove(remove(body, MARKS), COLUMN_TYPES)].map((each) => hashItem([each, ...frames]))
}

function remove(body: Buffer, pattern: RegExp): Buffer {
  return Buffer.from(String(body).replace(pattern, ''))
}

function hashItem([body = Buffer.alloc(0), ...frames]: readonly Buffer[]): number {
  const item = body.subarray(body.indexOf(',"item":'))
  const digest =
    frames.length === 0
      ? hash('sha256', item)
      : [item, ...frames].reduce((sum, each) => sum.update(each), createHash('sha256')).digest('hex')
  return Number.parseInt(digest.slice(0, 12), 16) + 1
}

/** Returns whether a task's item has this fingerprint. The fingerprint 0 (unknown) matches any item. */
export function isSameItem(task: Uint8Array, fingerprint: number): boolean {
  return (
    fingerprint === 0 ||
    fingerprint === computeFingerprint(task) ||
    computeOtherFingerprints(task).includes(fingerprint)
  )
}

/** Returns whether two tasks have the same function, item and `args`. An unreadable task matches no other. */
export function isSameCall(task: Uint8Array, earlier: Uint8Array): boolean {
  try {
    return (
      isSameItem(task, computeFingerprint(earlier)) &&
      isDeepStrictEqual(unpackTask(task).definition, unpackTask(earlier).definition)
    )
  } catch {
    return false
  }
}

/**
 * Throws if the task's item does not have the fingerprint `stored`, which is from an earlier result.
 */
export function checkSameItem(index: number, task: Uint8Array, stored: number): void {
  if (!isSameItem(task, stored))
    throw new Error(
      `A batch with this id exists, but its item ${index} is different. Use a new id if the items or args have changed`,
    )
}
