// For tests that need Linux: its /proc, /dev/full, unshare, LD_PRELOAD, or the interface `lo`. They are skipped
// on other systems, even with CI=true. test/scripts/linux-only.test.ts finds tests that should use this file.

import { spawnSync } from 'node:child_process'
import { describeIf, itIf, skipWithout, type TestBody } from './skip.ts'

const NEED = 'Linux'

/** Whether this is Linux. Use it in a test that runs on all systems, but has extra checks on Linux. */
export const isLinux: boolean = process.platform === 'linux'

/** `describe` for tests that need Linux. Elsewhere, `body` still runs, but its hooks and tests do not. */
export function describeOnLinux(title: string, body: (this: Mocha.Suite) => void): void {
  describeIf(NEED, isLinux)(title, body)
}

/** `it` for a test that needs Linux. */
export function itOnLinux(title: string, body: TestBody): Mocha.Test {
  return itIf(NEED, isLinux)(title, body)
}

/** Skips the current test, or in a `before` hook its suite, unless this is Linux. */
export function skipUnlessLinux(context: Mocha.Context): void {
  if (!isLinux) skipWithout(context, NEED)
}

/** Skips the current test unless it can mount in a user namespace. Containers and Ubuntu often forbid that. */
export function skipUnlessMounting(context: Mocha.Context): void {
  const canMount = isLinux && spawnSync('unshare', ['-rm', 'true']).status === 0
  if (!canMount) skipWithout(context, 'user namespaces')
}
