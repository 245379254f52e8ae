// For tests that need what Windows lacks: signals, sh, named pipes in the file system, or resource limits.

import { itIf, type TestBody } from './skip.ts'

/** `it` for a test that is skipped on Windows. */
export function itOnUnix(title: string, body: TestBody): Mocha.Test {
  return itIf('Unix', process.platform !== 'win32')(title, body)
}
