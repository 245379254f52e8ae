import assert from 'node:assert/strict'
import { runChild } from '../helpers/child.ts'
import { skipWithout } from '../helpers/skip.ts'

for (const backend of ['addon', 'poll']) {
  describe(`receiveInto (${backend})`, () => {
    it("fills the caller's buffer, or rejects with an error that carries the oversized message", async function () {
      const outcome = await runChild('test/sockets/children/receive-into.ts', {
        env: { CZMQ_EVENT_LOOP: backend },
      })
      if (backend === 'addon' && /ERR_CZMQ_ADDON/.test(outcome.stderr)) skipWithout(this, 'the addon')
      assert.deepEqual([outcome.code, outcome.stderr], [0, ''])
      assert.deepEqual(JSON.parse(outcome.stdout), {
        whole: [5, 'hello\0\0\0'],
        exact: [8, '12345678'],
        empty: [0, '12345678'],
        large: [1 << 20, true],
        waited: [5, 'later'],
        tooLong: ['EMSGSIZE', ['123456789']],
        tooLarge: ['EMSGSIZE', [100_000]],
        parts: ['EMSGSIZE', ['a', 'b', '']],
        largeParts: ['EMSGSIZE', [100_000, 3]],
        afterPrefetch: [['one'], 3, ['EMSGSIZE', ['three parts', '', 'x']], 8],
        detached: ['EMSGSIZE', ['data']],
        timeout: 'EAGAIN',
        closed: 'EBADF',
        wrong: 'ERR_INVALID_ARG_TYPE',
      })
    })
  })
}
