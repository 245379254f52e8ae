import assert from 'node:assert/strict'
import { runCode } from '../helpers/child.ts'
import { temporaryFolder } from '../helpers/folder.ts'
import { describeOnLinux } from '../helpers/linux.ts'

describeOnLinux('removing a key while the authentication thread is stalled', () => {
  it('times out, but applies before the next client is checked', async function () {
    this.timeout(120_000)
    const { stdout, stderr } = await runCode(
      `import assert from 'node:assert/strict'
      import { execFileSync } from 'node:child_process'
      import { constants, openSync, readSync, writeSync } from 'node:fs'
      import { Authenticator, C, Certificate, context, zauth } from '$src/index.ts'
      import { askerOf, receiveReply, sendRequest } from '$test/zauth/client.ts'
      const certificate = Certificate.generate()
      const authenticator = new Authenticator({ curve: [certificate] })
      zauth.setVerbose(authenticator.handle, true)
      await new Promise(setImmediate)

      // The log is a full pipe, so the thread stalls when it logs its first decision
      execFileSync('mkfifo', [process.env.LOG])
      const pipe = openSync(process.env.LOG, constants.O_RDWR | constants.O_NONBLOCK)
      const block = Buffer.alloc(65_536)
      assert.throws(() => { for (;;) writeSync(pipe, block) }, { code: 'EAGAIN' })
      C.zsys_set_logstream(C.fopen(process.env.LOG, 'w'))
      const asker = askerOf(context.handle)
      const ask = () => sendRequest(asker, '1.0', '1', 'shop', '127.0.0.1', '', 'CURVE', certificate.publicKeyBytes)
      ask()
      console.log(String(receiveReply(asker)[2]))

      assert.throws(() => authenticator.curve([]), { code: 'ETIMEDOUT' })
      ask()
      readSync(pipe, block)
      console.log(String(receiveReply(asker)[2]))`,
      { env: { LOG: `${temporaryFolder()}/log` } },
    )
    assert.equal(stdout, '200\n400\n', stderr)
  })
})
