import assert from 'node:assert/strict'
import { runCode } from '../helpers/child.ts'
import { freePort } from '../helpers/port.ts'

describe("without SharedArrayBuffer, as in Electron's renderer,", () => {
  const env = { NODE_OPTIONS: '--import=data:text/javascript,delete%20globalThis.SharedArrayBuffer' }

  it('czmq can be imported, and its sockets and namespaces work', async () => {
    const { code, stdout, stderr } = await runCode(
      `import { Pull, Push, zsock, zstr } from '$src/index.ts'
      const first = new Pull()
      const address = first.bindSync('tcp://127.0.0.1:${await freePort('tcp')}')
      first.close()
      const [sender, receiver] = [new Push(), new Pull()]
      sender.connect(receiver.bindSync(address))
      await sender.send('socket')
      const [pull, push] = [zsock.newPull('inproc://news'), zsock.newPush('inproc://news')]
      zstr.send(push, 'namespace')
      console.log(typeof SharedArrayBuffer, String(await receiver.receive()), zstr.recv(pull))`,
      { env },
    )
    assert.deepEqual(
      { code, stdout, stderr },
      { code: 0, stdout: 'undefined socket namespace\n', stderr: '' },
    )
  })

  it('sleepSync still waits for the whole time', async () => {
    const { stdout, stderr } = await runCode(
      `import { sleepSync } from '$src/common/shared-memory.ts'
      const start = performance.now()
      sleepSync(30)
      console.log(typeof SharedArrayBuffer, performance.now() - start >= 29)`,
      { env },
    )
    assert.deepEqual({ stdout, stderr }, { stdout: 'undefined true\n', stderr: '' })
  })
})
