import assert from 'node:assert/strict'
import type { ChannelOptions } from '../../src/client/channel-options.ts'
import { createClientLink } from '../../src/client/client-link.ts'
import { createLinkCall } from '../../src/client/link-route.ts'
import { CODES } from '../../src/common/errors.ts'
import { markPrivate } from '../../src/session/argument-copy.ts'
import type { Link } from '../../src/session/link.ts'
import type { LinkCall } from '../../src/session/outgoing-call.ts'

const SIZE = 100_000

describe("a call's copy of a large buffer", () => {
  const createCall = (args: unknown[]): LinkCall => createLinkCall({ interface: 'com.foo' }, 'save', args, {})
  const copySizeOf = (call: LinkCall): number | undefined => call.encoded?.attachments[0]?.length

  /** Creates a link whose peer confirms no parts, and so gets only the start of a message above 1 MiB. */
  function createLink(): Link {
    const link = createClientLink({ endpoint: 'tcp://127.0.0.1:1' } as ChannelOptions, () => true)
    link.readPeerFeatures({})
    return link
  }

  function callAndReply(call: LinkCall, code: number): Promise<unknown> {
    const link = createLink()
    const { id, result } = link.startCall(call)
    link.receivePacket({ command: 'OK', header: { id, code, result: 1 }, attachments: [] })
    return result
  }

  it("is freed when the call succeeds, and the caller's buffer is not", async () => {
    const bytes = Buffer.alloc(SIZE, 1)
    const call = createCall([bytes])
    await callAndReply(call, 0)
    assert.equal(copySizeOf(call), 0)
    assert.deepEqual(bytes, Buffer.alloc(SIZE, 1))
  })

  it('is kept for a retry when the call fails', async () => {
    const call = createCall([Buffer.alloc(SIZE)])
    await assert.rejects(callAndReply(call, CODES.MOVED), { name: 'Moved' })
    assert.equal(copySizeOf(call), SIZE)
  })

  it('is kept when a retry succeeds, because the first connection may still be sending it', async () => {
    const first = createCall([Buffer.alloc(SIZE)])
    await assert.rejects(callAndReply(first, CODES.MOVED), { name: 'Moved' })
    await callAndReply({ ...createCall([]), encoded: first.encoded }, 0)
    assert.equal(copySizeOf(first), SIZE)
  })

  it('is kept if the reply arrives before the last part is sent', async () => {
    const call = createCall([Buffer.alloc(100 * SIZE)])
    await callAndReply(call, 0)
    assert.equal(copySizeOf(call), 100 * SIZE)
  })

  it('is not made of a forwarded buffer, which stays usable', async () => {
    const bytes = Buffer.alloc(SIZE)
    const call = createCall(markPrivate([bytes]))
    await callAndReply(call, 0)
    assert.equal(call.encoded?.attachments[0]?.buffer, bytes.buffer)
    assert.equal(bytes.length, SIZE)
  })
})
