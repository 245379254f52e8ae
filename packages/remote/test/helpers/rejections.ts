import assert from 'node:assert/strict'

/** Fails each test of the calling suite in which a rejection is unhandled. Mocha itself ignores those. */
export function failOnUnhandledRejections(): void {
  const reasons: unknown[] = []
  const note = (reason: unknown): void => void reasons.push(reason)
  beforeEach(() => void process.on('unhandledRejection', note))
  afterEach(() => {
    process.off('unhandledRejection', note)
    assert.deepEqual(reasons.splice(0), [])
  })
}
