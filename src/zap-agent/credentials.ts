// Turns the sources that the program has named into the keys and passwords of the policy.

import type { KeySource, PasswordSource } from '../raw/zap/commands.ts'
import { type AllowedKeys, ANY_KEY, KeyDirectory, KeyFile, KeyMap } from '../zap/keys.ts'
import type { Warn } from '../zap/link.ts'
import { PasswordFile } from '../zap/password-file.ts'
import { type PasswordChecker, PasswordMap } from '../zap/passwords.ts'

export function createPasswordChecker(source: PasswordSource, warn: Warn): PasswordChecker | null {
  if (source === null) return null
  return 'file' in source ? new PasswordFile(source, warn) : new PasswordMap(source.passwords)
}

export function createAllowedKeys(source: KeySource, warn: Warn): AllowedKeys | null {
  if (source === null) return null
  if (source === 'any') return ANY_KEY
  if ('certificate' in source) return new KeyFile(source.certificate, warn)
  return 'directory' in source
    ? new KeyDirectory(source.directory, warn, source.reportedWarning)
    : new KeyMap(source.keys)
}
