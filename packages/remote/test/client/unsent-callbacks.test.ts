import assert from 'node:assert/strict'
import { runAndListWarnings } from '../helpers/child-warnings.ts'

describe('a callback that the service does not await', () => {
  it('causes one warning if its value cannot be sent, and fails no method', async () => {
    const lines = await runAndListWarnings(`class Order {}
      const shop = await serve({
        async order(listener) {
          listener(new Order())
          listener(new Order())
          await listener('plain')
          return 'ordered'
        },
      })
      console.log(await shop.order((value) => console.log(value)))`)
    assert.deepEqual(lines.slice(0, -1), ['plain', 'ordered'])
    assert.match(lines.at(-1) ?? '', /^CZMQ_REMOTE_CALLBACK_NOT_SENT: .* was not called: "TypeError: .*Order/)
  })

  it("causes one warning if its client's backlog refuses it after the call has ended", async () => {
    const lines = await runAndListWarnings(`let listener
      const shop = await serve({ listen: (each) => void (listener = each) }, { maxUnread: 1000 })
      await shop.listen(() => undefined)
      const page = Buffer.alloc(2000)
      await Promise.allSettled([1, 2, 3, 4].map(() => listener(page)))`)
    assert.match(lines.join('\n'), /^CZMQ_REMOTE_CALLBACK_NOT_SENT: .* was not called: "Busy: [^\n]*$/)
  })

  it('causes no warning if it throws a TypeError at the client', async () => {
    const lines = await runAndListWarnings(`const shop = await serve({
        order: (listener) => listener().catch((error) => error.type),
      })
      console.log(await shop.order(() => null.id))`)
    assert.deepEqual(lines, ['TypeError'])
  })
})
