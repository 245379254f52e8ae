import assert from 'node:assert/strict'
import { runCode } from '../helpers/child.ts'

/** The calls run in a child process, because a failure would abort it. */
for (const name of ['zframe', 'zmsg']) {
  describe(`${name} with any arguments`, function () {
    // Several hundred thousand calls throw, which takes over a minute on a busy machine
    this.timeout(600_000)

    it('does not abort, throw without a code, or leak', async () => {
      const outcome = await runCode(
        `import * as namespace from '$src/${name}/index.ts'
         import { attack } from '$test/zmsg/attack.ts'
         console.log(JSON.stringify(attack(namespace)))`,
        { deadline: this.timeout() },
      )
      assert.equal(outcome.signal, null, outcome.stderr)
      assert.equal(outcome.code, 0, outcome.stderr)
      const { calls, wrong } = JSON.parse(outcome.stdout) as { calls: number; wrong: string[] }
      assert.deepEqual(wrong.slice(0, 10), [])
      assert.ok(calls > 10_000, `${calls} calls`)
    })
  })
}
