// Warns at once of a path that cannot be read. The authenticator's thread reports through the event loop, which a
// server that blocks never runs. The path is not refused, because it may be created later.

import { warnNow } from '../common/warnings.ts'
import type { KeySource, PasswordSource } from '../raw/zap/commands.ts'
import { findDirectoryWarning } from '../zap/keys.ts'
import { findPasswordFileWarning } from '../zap/password-file.ts'

/**
 * Passes a source to `apply`, and then warns if its file or directory cannot be read. The source tells the thread
 * not to repeat that warning.
 */
export function applyAndCheckPath<Source extends KeySource | PasswordSource>(
  source: Source,
  apply: (source: Source) => void,
): void {
  const reportedWarning = findWarning(source)
  apply(reportedWarning && typeof source === 'object' ? { ...source, reportedWarning } : source)
  if (reportedWarning) warnNow('CZMQ_AUTHENTICATION', reportedWarning)
}

function findWarning(source: KeySource | PasswordSource): string | undefined {
  if (source === null || source === 'any') return undefined
  if ('directory' in source) return findDirectoryWarning(source.directory)
  return 'file' in source ? findPasswordFileWarning(source) : undefined
}
