import assert from 'node:assert/strict'
import { itOnLinux } from '../helpers/linux.ts'
import { describePatched } from '../helpers/patched.ts'
import { skipWithout } from '../helpers/skip.ts'
import { Command, czmq, killRunningCommands, runCommand } from './command.ts'

describePatched('czmq pull --senders', () => {
  afterEach(killRunningCommands)

  it('exits after that many senders, even if one has no input', async () => {
    const pull = czmq('pull', 'tcp://127.0.0.1:*', '--senders', '2')
    const address = await pull.endpoint()
    for (const input of ['', 'one\ntwo\n'])
      assert.equal((await czmq('push', address).input(input).ended()).code, 0)
    const { code, stdout } = await pull.ended()
    assert.deepEqual([code, stdout], [0, 'one\ntwo\n'])
  })

  it('prints what has arrived, and fails, if czmq push fails', async () => {
    const pull = czmq('pull', 'tcp://127.0.0.1:*', '--senders', '1')
    const push = await czmq('push', await pull.endpoint(), '--hex')
      .input('6f6b\nnot hex\n')
      .ended()
    assert.equal(push.code, 1)
    const { code, stdout, stderr } = await pull.ended()
    assert.deepEqual([code, stdout], [1, 'ok\n'])
    assert.match(
      stderr,
      /\nczmq: .*Pull \(bound to tcp:.* has left before its end\. Look at that sender's output\n$/,
    )
  })

  it('does not count a monitor that has left, or wait for one that stays', async () => {
    const pull = czmq('pull', 'tcp://127.0.0.1:*', '--senders', '1')
    const address = await pull.endpoint()
    const leaving = czmq('monitor', address, '--type', 'push')
    const staying = czmq('monitor', address, '--type', 'push')
    for (const monitor of [leaving, staying]) await monitor.prints(/Z handshake /)
    leaving.child.kill('SIGINT')
    await leaving.ended()

    assert.equal((await runCommand('push', address, '--message', 'one')).code, 0)
    const { code, stdout, stderr } = await pull.ended()
    assert.deepEqual([code, stdout], [0, 'one\n'], stderr)
  })

  itOnLinux("does not count a monitor that uses the system's libzmq", async function (this: Mocha.Context) {
    const env = { CZMQ_LIBRARY: 'system' }
    const info = await new Command(['info'], undefined, env).ended()
    if (info.code !== 0) skipWithout(this, "the system's libczmq")

    const pull = czmq('pull', 'tcp://127.0.0.1:*', '--senders', '1')
    const address = await pull.endpoint()
    const monitor = new Command(['monitor', address, '--type', 'push'], undefined, env)
    await monitor.prints(/Z handshake /)

    assert.equal((await runCommand('push', address, '--message', 'one')).code, 0)
    const { code, stdout, stderr } = await pull.ended()
    assert.deepEqual([code, stdout], [0, 'one\n'], stderr)
  })

  it('is ended by a signal, and reports no failure', async () => {
    const pull = czmq('pull', 'tcp://127.0.0.1:*', '--senders', '1')
    await pull.endpoint()
    pull.child.kill('SIGTERM')
    const { signal, stderr } = await pull.ended()
    assert.equal(signal, 'SIGTERM')
    assert.doesNotMatch(stderr, /ECONNABORTED/)
  })

  it('is refused with --count, with 0, and for another type', async () => {
    for (const args of [
      ['pull', '--senders=1', '--count=1'],
      ['pull', '--senders=0'],
      ['recv', '--senders=1', '--type=pair'],
    ]) {
      const { code, stderr } = await runCommand(...args, '@tcp://127.0.0.1:*')
      assert.deepEqual([code, /--senders/.test(stderr)], [2, true], stderr)
    }
  })
})
