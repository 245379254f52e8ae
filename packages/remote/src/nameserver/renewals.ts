// Recognises renewals, which a nameserver keeps in memory while its disk fails or does not respond.

import type { NameRecord } from '../services/nameserver-api.ts'
import { isSameOwner } from './record-versions.ts'
import { hasSameContent } from './stores/records.ts'

/** Whether `draft` is from the owner of `old`, and expires later. */
export function isRenewal(old: NameRecord, draft: Omit<NameRecord, 'version'>): boolean {
  return draft.expires > old.expires && old.key === draft.key && isSameOwner(old, draft)
}

/**
 * Returns the renewal that a refused write contains, if any. A service repeats a refused change in all its
 * renewals, so these renew its old record. They do so only after half the lease, because a peer may have stored
 * the change, and the old content must not replace it.
 */
export function extractRenewal(old: NameRecord, record: NameRecord): NameRecord | undefined {
  if (hasSameContent(old, record) && old.taggedAt === record.taggedAt) return record
  const { expires, lease, version } = record
  const isDue = expires > old.expires && old.expires - Date.now() < old.lease / 2
  return isDue && isSameOwner(old, record) ? { ...old, expires, lease, version } : undefined
}
