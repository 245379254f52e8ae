import assert from 'node:assert/strict'
import { runChild } from '../helpers/child.ts'

describe('zctx, zsocket and the options of zsock', () => {
  it('survive every argument, and explain invalid ones', async () => {
    const outcome = await runChild('test/zsocket/children/hostile-options.ts')
    assert.deepEqual(outcome, { code: 0, signal: null, stdout: 'survived\n', stderr: '' })
  })

  it('survive random options with random values between binding, connecting and sending', async () => {
    const seed = Date.now() % 2 ** 31
    const outcome = await runChild('test/zsocket/children/option-fuzz.ts', { args: [String(seed), '60'] })
    const expected = { code: 0, signal: null, stdout: 'survived\n', stderr: '' }
    // Random options can give two sockets different security mechanisms
    const stderr = outcome.stderr.replace(/^.*(?:\[CZMQ_(?:REJECTED|HEARTBEAT)\]|--trace-warnings).*\n/gm, '')
    assert.deepEqual({ ...outcome, stderr }, expected, `seed ${seed}: ${JSON.stringify(outcome)}`)
  })
})
