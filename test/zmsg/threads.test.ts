import assert from 'node:assert/strict'
import { runChild } from '../helpers/child.ts'

async function run(what: string): Promise<unknown> {
  const { code, signal, stdout, stderr } = await runChild('test/zmsg/children/messages.ts', {
    args: [what],
  })
  assert.deepEqual({ code, signal, stderr }, { code: 0, signal: null, stderr: '' })
  return JSON.parse(stdout)
}

describe('Blocking zframe and zmsg calls in a Worker', () => {
  it('do not prevent the Worker from being terminated', async () => {
    assert.deepEqual(await run('terminate'), {
      'zframe.recv': 1,
      'zmsg.recv': 1,
      'zframe.send': 1,
      'zmsg.send': 1,
      'zmsg.sendm': 1,
    })
  })

  it("honour the socket's timeouts, and leave them unchanged", async () => {
    const nothing = [null, true, 120, 120]
    const again = ['EAGAIN', true, 120, 120]
    assert.deepEqual(await run('timeout'), {
      'zframe.recv': nothing,
      'zmsg.recv': nothing,
      'zframe.send': again,
      'zmsg.send': again,
      'zmsg.sendm': again,
    })
  })
})
