import assert from 'node:assert/strict'
import { join } from 'node:path'
import { Pull } from '../../src/index.ts'
import { freshFolder } from '../helpers/folder.ts'
import { czmq, killRunningCommands, runCommand } from './command.ts'

const lines = (most: number) => Array.from({ length: most }, (_, index) => `${index}\n`).join('')

describe('czmq push with undelivered messages', () => {
  const folder = freshFolder()
  afterEach(killRunningCommands)

  it('reports a timeout if the peer is too slow', async () => {
    using receiver = new Pull({ receiveHighWaterMark: 1, linger: 0 })
    const address = await receiver.bind('tcp://127.0.0.1:*')
    const push = czmq('push', address, '-v', '-t', '500ms')
    await push.prints(/handshake/, 'stderr')
    const { code, stderr } = await push.input(`${'x'.repeat(150_000)}\n`.repeat(200)).ended()
    assert.match(
      stderr,
      /\nczmq: timed out: a peer is connected, but too slow; up to 200 messages may be lost\n$/,
    )
    assert.equal(code, 1)
  })

  it('reports a timeout if the peer disconnects', async () => {
    const receiver = new Pull({ linger: 0 })
    const address = await receiver.bind('tcp://127.0.0.1:*')
    const push = czmq('push', address, '-v', '-t', '500ms')
    push.child.stdin.write('a\n')
    await receiver.receive()
    receiver.close()
    await push.prints(/disconnect/, 'stderr')
    const { code, stderr } = await push.input(lines(50)).ended()
    assert.match(stderr, /\nczmq: timed out: the peer has disconnected; up to 51 messages may be lost\n$/)
    assert.equal(code, 1)
  })

  it('reports a timeout if one of two peers is absent', async () => {
    using receiver = new Pull({ linger: 0 })
    const address = await receiver.bind('tcp://127.0.0.1:*')
    const absent = `ipc://${join(folder(), 'absent')}`
    const push = czmq('push', address, absent, '-v', '-t', '700ms')
    await push.prints(/handshake/, 'stderr')
    const { code, stderr } = await push.input(lines(10)).ended()
    assert.match(stderr, /\nczmq: timed out: .*; up to 10 messages may be lost\n$/)
    assert.equal(code, 1)
    for (let index = 0; index < 5; index++) await receiver.receive()
    assert.equal(receiver.tryReceive(), null)
  })

  it('exits silently with --linger 0', async () => {
    const { code, stderr } = await runCommand(
      'push',
      `ipc://${join(folder(), 'nobody')}`,
      '-m',
      'x',
      '--linger',
      '0',
    )
    assert.deepEqual([code, stderr], [0, ''])
  })

  it('exits at once on SIGTERM', async () => {
    const push = czmq('push', `ipc://${join(folder(), 'nobody')}`, '-v').input('x\n')
    await push.prints(/waiting until all messages are sent/, 'stderr')
    push.child.kill('SIGTERM')
    assert.equal((await push.ended()).signal, 'SIGTERM')
  })
})
