import assert from 'node:assert/strict'
import { runChild, runCode } from '../../helpers/child.ts'
import { EVENT_LOOPS } from '../../helpers/tools.ts'

/**
 * With STRESS in the environment (`npm test -- stress`), the run is fifty times as long and prints its results.
 */
const IS_FULL_RUN = process.env.STRESS !== undefined

/**
 * The runs. `most` is the tolerated growth in bytes per message or socket, which is less than any real leak.
 */
const runs = [
  { what: 'messages', count: IS_FULL_RUN ? 10_000_000 : 200_000, most: IS_FULL_RUN ? 1 : 50 },
  { what: 'sockets', count: IS_FULL_RUN ? 100_000 : 10_000, most: IS_FULL_RUN ? 300 : 1_500 },
]

describe('the memory of asynchronous sockets does not grow', function () {
  this.timeout(IS_FULL_RUN ? 900_000 : 180_000)

  for (const way of EVENT_LOOPS) {
    for (const { what, count, most } of runs) {
      it(`with ${count} ${what} (${way})`, async () => {
        const outcome = await runChild('test/system/stress/children/sockets-stress.ts', {
          args: [what, String(count)],
          // With an arena per thread, glibc's heap grows in irregular steps
          env: { CZMQ_EVENT_LOOP: way, MALLOC_ARENA_MAX: '1' },
          execArgv: ['--expose-gc'],
          deadline: IS_FULL_RUN ? 800_000 : 170_000,
        })
        assert.deepEqual([outcome.code, outcome.stderr], [0, ''])
        if (IS_FULL_RUN) process.stdout.write(`      ${way}: ${outcome.stdout}`)
        const { growth } = JSON.parse(outcome.stdout) as { growth: number }
        assert.ok(growth < most, outcome.stdout)
      })
    }
  }
})

/** This test needs 5 GiB of memory. */
if (IS_FULL_RUN) {
  describe('a frame of more than 2 GiB', function () {
    this.timeout(300_000)

    for (const way of EVENT_LOOPS) {
      it(`arrives whole (${way})`, async () => {
        const { stdout, stderr } = await runCode(
          `
          import { Pull, Push } from '$src/index.ts'
          const pull = new Pull()
          await pull.bind('inproc://large')
          const push = new Push()
          push.connect('inproc://large')
          const sent = Buffer.allocUnsafe(2 ** 31 + 5)
          sent[sent.length - 1] = 77
          await push.send(sent)
          const [frame] = await pull.receive()
          console.log(frame.length === sent.length, frame.at(-1))`,
          { env: { CZMQ_EVENT_LOOP: way } },
        )
        assert.equal(stdout, 'true 77\n', stderr)
      })
    }
  })
}
