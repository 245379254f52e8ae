import assert from 'node:assert/strict'
import { runChild } from '../helpers/child.ts'
import { SEED } from '../helpers/random.ts'
import { EVENT_LOOPS } from '../helpers/tools.ts'

/** Milliseconds of random calls per backend. Set `SEQUENCES=60000` for a longer run. */
const DURATION_MS = Number(process.env.SEQUENCES ?? 1500)

describe('random sequences of calls on sockets of all classes', function () {
  this.timeout(DURATION_MS * 2 + 180_000)

  for (const way of EVENT_LOOPS) {
    it(`cause no abort, hang or unsettled promise (${way}, seed ${SEED})`, async () => {
      const { code, signal, stdout, stderr } = await runChild('test/sockets/children/sequences.ts', {
        args: [String(SEED), String(DURATION_MS)],
        execArgv: ['--expose-gc', '--no-warnings'],
        env: { CZMQ_EVENT_LOOP: way },
        deadline: DURATION_MS + 120_000,
      })
      const ending = { code, signal, stderr }
      assert.deepEqual(ending, { code: 0, signal: null, stderr: '' }, `seed ${SEED}: ${stdout}\n${stderr}`)
      assert.match(stdout, /^settled: \d+ calls, \d+ messages\n$/)
    })
  }
})
