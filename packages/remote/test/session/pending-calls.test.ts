import assert from 'node:assert/strict'
import { PendingCalls } from '../../src/session/pending-calls.ts'

describe('the acknowledgement of settled calls', () => {
  for (const gap of [1, 99_999, 100_000, 100_001, 1_000_000])
    it(`stops before a pending call that follows ${gap} settled ones`, () => {
      const calls = new PendingCalls(
        () => true,
        () => undefined,
      )
      const [first, second, next] = [gap + 1, 2 * gap + 2, 3 * gap + 3]
      for (const id of [second, first])
        void calls.sendAndTrack(id, [], { timeout: Number.POSITIVE_INFINITY, idempotent: false })
      assert.equal(calls.settledBefore(next), first - 1)
      calls.take(first)
      assert.equal(calls.settledBefore(next), second - 1)
      calls.take(second)
      assert.equal(calls.settledBefore(next), next - 1)
    })
})
