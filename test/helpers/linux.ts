// For tests that need Linux: its /proc, /dev/full, unshare, LD_PRELOAD, or the interface `lo`. They are skipped
// on other systems, also with CI=true.

import { describeIf, itIf, skipWithout } from './skip.ts'

const NEED = 'Linux'

/** For a test that runs everywhere, and checks more on Linux. */
export const isLinux: boolean = process.platform === 'linux'

/** `describe` for tests that need Linux. Elsewhere, `body` still runs, but its hooks and tests do not. */
export const describeOnLinux: Mocha.PendingSuiteFunction = describeIf(NEED, isLinux)

/** `it` for a test that needs Linux. */
export const itOnLinux: ReturnType<typeof itIf> = itIf(NEED, isLinux)

/** Skips the current test, or in a `before` hook its suite, unless this is Linux. */
export function skipUnlessLinux(context: Mocha.Context): void {
  if (!isLinux) skipWithout(context, NEED)
}
