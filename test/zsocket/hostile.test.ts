import assert from 'node:assert/strict'
import { runChild } from '../helpers/child.ts'
import { SEED } from '../helpers/random.ts'

describe('zctx, zsocket and the options of zsock', () => {
  it('throw descriptive errors instead of crashing on hostile arguments', async () => {
    const outcome = await runChild('test/zsocket/children/hostile-options.ts')
    assert.deepEqual(outcome, { code: 0, signal: null, stdout: 'survived\n', stderr: '' })
  })

  it('do not crash when random options are set between bind, connect and send', async () => {
    const outcome = await runChild('test/zsocket/children/option-fuzz.ts', { args: [String(SEED), '60'] })
    const expected = { code: 0, signal: null, stdout: 'survived\n', stderr: '' }
    // Random options can give two sockets different security mechanisms, and many are set too late
    const stderr = outcome.stderr.replace(
      /^.*(?:\[CZMQ_(?:REJECTED|HEARTBEAT|LATE_OPTION)\]|--trace-warnings).*\n/gm,
      '',
    )
    assert.deepEqual({ ...outcome, stderr }, expected, `seed ${SEED}: ${JSON.stringify(outcome)}`)
  })
})
