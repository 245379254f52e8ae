import type { CallLogEntry } from '../services/call-log.ts'
import { printable } from './streams.ts'

const MAX_REFUSED_FIELD_LENGTH = 4096

/**
 * Formats an entry for `--verbose` as JSON. The fields of a refused call are truncated, because a caller without
 * any permission can send names of many megabytes.
 */
export function formatLogEntry(entry: CallLogEntry): string {
  return printable(JSON.stringify(entry, entry.error?.startsWith('AccessDenied') ? truncateField : undefined))
}

function truncateField(_name: string, value: unknown): unknown {
  const isTooLong = typeof value === 'string' && value.length > MAX_REFUSED_FIELD_LENGTH
  return isTooLong ? `${value.slice(0, MAX_REFUSED_FIELD_LENGTH)}…` : value
}
