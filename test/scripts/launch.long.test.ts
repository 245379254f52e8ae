import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'

describe('node scripts/launch.mjs', function () {
  this.timeout(180_000)
  const launch = (...args: string[]) =>
    spawnSync(process.execPath, ['scripts/launch.mjs', ...args], { encoding: 'utf8' })

  it('lists the examples if it is given an unknown one', () => {
    const { status, stderr } = launch('example', 'unknown')
    assert.equal(status, 2)
    assert.match(stderr, /npm run example -- engine\|pandas\|dashboard/)
  })

  it('runs the named program with the other arguments', () => {
    const { status, stdout, stderr } = launch('example', 'engine', 'scripts/setup')
    assert.equal(status, 0, stderr)
    assert.match(stdout, /package-managers\.mjs/)
  })

  it("gives all other names to czmq's benchmarks", () => {
    const { status, stderr } = launch('benchmark', 'unknown')
    assert.equal(status, 2)
    assert.match(stderr, /Unknown benchmark: unknown\n.*Names: .*round-trip/s)
  })
})
