import assert from 'node:assert/strict'
import { ReleaseSender } from '../../src/session/references/releases.ts'

describe('release messages', () => {
  const sent: string[] = []
  let isConnected = true
  let nextId = 1
  let asked = 0
  let answer = Promise.withResolvers<void>()
  const made = (): ReleaseSender =>
    new ReleaseSender(
      (frames) => isConnected && sent.push(String(frames)) > 0,
      () => nextId,
      () => {
        asked++
        nextId++
        return answer.promise
      },
    )
  const again = (releases: ReleaseSender): string[] => {
    sent.length = 0
    releases.beginResend()(Number.POSITIVE_INFINITY)
    return [...sent]
  }

  beforeEach(() => {
    isConnected = true
    nextId = 1
    asked = 0
    answer = Promise.withResolvers<void>()
  })

  it('are kept for resending until the reply to a later call confirms that they arrived', () => {
    const releases = made()
    releases.send(['a'])
    nextId = 2
    isConnected = false
    releases.send(['b'])
    isConnected = true
    releases.discardSentBefore(0)
    assert.deepEqual(again(releases), ['a', 'b'])
    // A reply confirms nothing if its call was made before the releases were resent
    releases.discardSentBefore(1)
    assert.deepEqual(again(releases), ['a', 'b'])
    releases.discardSentBefore(2)
    assert.deepEqual(again(releases), [])
  })

  it('keep their places among the calls, at each reconnection', () => {
    const releases = made()
    releases.send(['a'])
    nextId = 3
    releases.send(['b'])
    releases.send(['c'])
    for (const _ of [1, 2]) {
      sent.length = 0
      const resend = releases.beginResend()
      for (const id of [1, 2, 3, 4]) {
        resend(id)
        sent.push(`call ${id}`)
      }
      assert.deepEqual(sent, ['a', 'call 1', 'call 2', 'b', 'c', 'call 3', 'call 4'])
    }
  })

  it('do not pile up on an idle connection, and only one confirmation request is pending at a time', async () => {
    const releases = made()
    for (let each = 0; each < 100; each++) releases.send([`${each}`])
    assert.equal(asked, 1)
    releases.discardSentBefore(1)
    answer.resolve()
    await answer.promise
    assert.equal(again(releases).length, 36)
    for (let each = 0; each < 28; each++) releases.send([`${each}`])
    assert.equal(asked, 2)
  })
})
