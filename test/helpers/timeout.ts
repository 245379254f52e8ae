/** How long before mocha's timeout a helper gives up, so that its own error is the one reported. */
const MARGIN_MS = 3000

let current: { test: Mocha.Runnable; startedAt: number } | undefined

/** Records the test that starts now, or `undefined` between tests. */
export function setCurrentTest(test: Mocha.Runnable | undefined): void {
  current = test && { test, startedAt: performance.now() }
}

/** Shortens a deadline in milliseconds, so that it expires before the timeout of the current test. */
export function limitToTimeout(deadline: number): number {
  if (current === undefined || current.test.timeout() <= MARGIN_MS) return deadline
  const remaining = current.test.timeout() - MARGIN_MS - (performance.now() - current.startedAt)
  return Math.max(1, Math.min(deadline, Math.round(remaining)))
}
