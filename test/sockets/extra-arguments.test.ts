import assert from 'node:assert/strict'
import { runCode } from '../helpers/child.ts'

describe('a string after an address', () => {
  it('causes a warning only if it is another address', async () => {
    const { stdout, stderr } = await runCode(`
      import { Dealer } from '$src/index.ts'
      process.removeAllListeners('warning').on('warning', ({ code }) => console.log(code))
      const socket = new Dealer({ linger: 0 })
      for (const text of ['SIGUSR2', 'inproc://second']) {
        console.log(text)
        socket.connect('inproc://first', text)
        await new Promise(setImmediate)
      }
      socket.close()`)
    assert.deepEqual([stdout, stderr], ['SIGUSR2\ninproc://second\nCZMQ_IGNORED_ARGUMENT\n', ''])
  })
})
