import assert from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Pull } from '../../src/index.ts'
import { freshFolder } from '../helpers/folder.ts'
import { czmq, killRunningCommands, runCommand } from './command.ts'

const lines = (most: number) => Array.from({ length: most }, (_, index) => `${index}\n`).join('')

describe('czmq push with undelivered messages', () => {
  const folder = freshFolder()
  afterEach(killRunningCommands)

  it('reports a timeout if the peer is too slow', async () => {
    const file = join(folder(), 'large')
    writeFileSync(file, Buffer.alloc(150_000))
    using receiver = new Pull({ receiveHighWaterMark: 1, linger: 0 })
    const address = await receiver.bind('tcp://127.0.0.1:*')
    const { code, stderr } = await runCommand('push', address, '-f', file, '-n', '200', '-t', '500ms')
    assert.equal(
      stderr,
      'czmq: timed out: a peer is connected, but too slow; up to 200 messages may be lost\n',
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
    const push = czmq('push', address, absent, '-t', '700ms').input(lines(10))
    const { code, stderr } = await push.ended()
    assert.match(stderr, /^czmq: timed out: .*; up to 10 messages may be lost\n$/)
    assert.equal(code, 1)
    assert.equal((await receiver.receiveMany(100)).length, 5)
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
