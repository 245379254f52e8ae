// A daemon's boot id is a UUID of version 7. So its name record has the time of its start, at any nameserver.

import { randomUUID } from 'node:crypto'

export function createBootId(): string {
  const time = Math.floor(Date.now()).toString(16).padStart(12, '0')
  return `${time.slice(0, 8)}-${time.slice(8)}-7${randomUUID().slice(15)}`
}

/** Returns the daemon's `Date.now()` at its start, or null for any other kind of id. */
export function parseStartTime(boot: string): number | null {
  const match = /^([\da-f]{8})-([\da-f]{4})-7[\da-f]{3}-[\da-f]{4}-[\da-f]{12}$/.exec(boot)
  return match && Number.parseInt(`${match[1]}${match[2]}`, 16)
}
