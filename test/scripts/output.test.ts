import assert from 'node:assert/strict'
import { excerptOutput } from '../../scripts/test/output.mjs'

describe("the excerpt of a failed test process's output", () => {
  const titles = Array.from({ length: 300 }, (_, index) => `test ${index}`)

  it('has the last 60 lines', () => {
    assert.equal(excerptOutput(titles.join('\n')), titles.slice(-60).join('\n'))
  })

  it('also has an earlier loss, with the tests around it', () => {
    const loss = 'czmq: queued messages were discarded, because a handshake was refused.'
    const lines = excerptOutput(titles.toSpliced(10, 0, loss).join('\n')).split('\n')
    assert.deepEqual(lines, ['test 8', 'test 9', loss, 'test 10', 'test 11', '…', ...titles.slice(-60)])
  })
})
