import assert from 'node:assert/strict'
import { once } from 'node:events'
import { createServer, type Socket } from 'node:net'
import { join } from 'node:path'
import { Certificate, Context, curveServer, Pull, Push, Subscriber, XPublisher } from '../../src/index.ts'
import { freshFolder } from '../helpers/folder.ts'
import { isPatched } from '../helpers/patched.ts'
import { describeIf } from '../helpers/skip.ts'
import { hasAddon } from '../helpers/tools.ts'
import { until } from '../helpers/until.ts'
import { WITH_AND_WITHOUT_ADDON } from '../sockets/ends.ts'
import { Command, czmq, killRunningCommands, runCommand } from './command.ts'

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

  for (const [name, env] of WITH_AND_WITHOUT_ADDON)
    it(`reports an absent peer, ${name}`, async () => {
      const args = ['push', `ipc://${join(folder(), 'nobody')}`, '-m', 'x', '-t', '100ms']
      const { code, stderr } = await new Command(args, undefined, env).ended()
      assert.deepEqual(
        [code, stderr],
        [1, 'czmq: timed out: no peer was connected; the message may be lost\n'],
      )
    })

  it('counts the queued messages if sending times out', async () => {
    const { stderr } = await czmq('push', `ipc://${join(folder(), 'nobody')}`, '-t', '100ms')
      .input(lines(2000))
      .ended()
    assert.equal(stderr, 'czmq: timed out: no peer was connected; up to 1000 messages may be lost\n')
  })

  it('delivers the files before a missing one', async () => {
    using receiver = new Pull({ receiveTimeout: 30_000 })
    const files = ['-f', '-', '-f', join(folder(), 'absent')]
    const push = czmq('push', await receiver.bind('tcp://127.0.0.1:*'), ...files, '-t', '1m').input('first')
    assert.equal(String(await receiver.receive()), 'first')
    assert.match((await push.ended()).stderr, /^czmq: ENOENT[^\n]*\n$/)
  })

  describeIf('the addon on Linux or macOS', hasAddon && process.platform !== 'win32')('and the addon', () => {
    it("fails if messages are left in the system's buffers", async () => {
      using receiver = new Pull({ receiveHighWaterMark: 1, receiveBufferSize: 4096 })
      const push = czmq('push', await receiver.bind('tcp://127.0.0.1:*'), '--wait', '1', '--linger', '1s')
      const { code, stderr } = await push.input(`${'x'.repeat(100)}\n`.repeat(900)).ended()
      assert.match(stderr, /timed out: .*; up to 900 messages may be lost\n$/)
      assert.equal(code, 1)
    })

    /**
     * Starts a command that connects to a fake peer. The peer stalls its handshake until `reveal` is called,
     * and then announces the incompatible socket type REP.
     */
    async function startWithWrongPeer(...args: string[]): Promise<{ command: Command; reveal: () => void }> {
      const path = join(folder(), 'wrong')
      const server = createServer().listen(path)
      const command = czmq(...args, '--connect', `ipc://${path}`, '-v')
      const [link] = (await once(server, 'connection')) as [Socket]
      server.close()
      link.on('error', () => undefined).resume()
      link.write('\xff\0\0\0\0\0\0\0\x01\x7f\x03\0NULL'.padEnd(64, '\0'), 'latin1')
      return { command, reveal: () => void link.write('\x04\x19\x05READY\x0bSocket-Type\0\0\0\x03REP') }
    }

    for (const [type, status] of [
      ['push', 1],
      ['push --linger 0', 0],
    ] as const)
      it(`exits ${type} with ${status} if its only peer has the wrong type`, async () => {
        const { command, reveal } = await startWithWrongPeer(...type.split(' '), '-m', 'x', '-n', '5000')
        reveal()
        assert.equal((await command.ended()).code, status, command.stderr)
      })

    it("stops a pub whose only peer has the wrong type, except with a system's libzmq", async () => {
      // The sends before the handshake succeed, so there must be more than fit into that time
      const count = isPatched ? '1000000000' : '5000'
      const { command, reveal } = await startWithWrongPeer('pub', '-m', 'x', '-n', count)
      reveal()
      assert.equal((await command.ended()).code, isPatched ? 1 : 0, command.stderr)
      if (isPatched) assert.match(command.stderr, /the handshake.* failed/)
    })

    it('fails if one of two peers has the wrong type, and messages were queued for it', async () => {
      using receiver = new Pull({ receiveTimeout: 30_000 })
      const { command, reveal } = await startWithWrongPeer('push', await receiver.bind('tcp://127.0.0.1:*'))
      command.input(lines(10))
      await receiver.receive()
      // An unpatched libzmq can keep waiting for a peer that fails just as the socket closes: see system-libzmq.md
      if (!isPatched) await command.prints(/waiting until all messages are sent/, 'stderr')
      reveal()
      assert.equal((await command.ended()).code, 1)
      assert.match(command.stderr, /the handshake failed; .*; up to 10 messages may be lost\n$/)
    })

    it('succeeds if that handshake has failed before the first message', async () => {
      using receiver = new Pull({ receiveTimeout: 30_000 })
      const { command, reveal } = await startWithWrongPeer('push', await receiver.bind('tcp://127.0.0.1:*'))
      // An unpatched libzmq can lose a connection that is made after the failure: see system-libzmq.md
      if (!isPatched) await command.prints(/connect tcp:/, 'stderr')
      reveal()
      await command.prints(/is not retried/, 'stderr')
      assert.equal((await command.input(lines(10)).ended()).code, 0)
      for (let index = 0; index < 10; index++) assert.equal(String(await receiver.receive()), String(index))
    })
  })

  it('exits at once on SIGTERM', async () => {
    const push = czmq('push', `ipc://${join(folder(), 'nobody')}`, '-v').input('x\n')
    await push.prints(/waiting until all messages are sent/, 'stderr')
    push.child.kill('SIGTERM')
    assert.equal((await push.ended()).signal, 'SIGTERM')
  })
})

describe('a czmq command that cannot finish', () => {
  afterEach(killRunningCommands)

  it('ends on a signal while it publishes at full speed', async () => {
    const pub = czmq('pub', 'tcp://127.0.0.1:*', '-m', 'tick', '-n', '2000000000')
    using subscriber = new Subscriber({ receiveTimeout: 30_000 })
    subscriber.subscribe()
    subscriber.connect(await pub.endpoint())
    await subscriber.receive()
    pub.child.kill('SIGHUP')
    assert.equal((await pub.ended()).signal, 'SIGHUP')
  })

  it('ends on a signal while nobody reads its output', async () => {
    const pull = czmq('pull', 'tcp://127.0.0.1:*')
    using sender = new Push({ linger: 0 })
    sender.connect(await pull.endpoint())
    await sender.send(Buffer.alloc(8_000_000, 'x'))
    await once(pull.child.stdout, 'data')
    pull.child.stdout.pause()
    pull.child.kill('SIGINT')
    assert.deepEqual(await once(pull.child, 'exit'), [null, 'SIGINT'])
  })

  it('misses published messages while its output is not read, and then continues', async () => {
    using publisher = new XPublisher({ linger: 0 })
    const sub = czmq('sub', await publisher.bind('tcp://127.0.0.1:*'))
    sub.child.stdout.pause()
    await publisher.receive()
    const frame = Buffer.alloc(10_000, 'x')
    for (let count = 0; count < 10_000; count++) assert.ok(publisher.trySend(frame))
    sub.child.stdout.resume()
    // The publisher also drops this marker until its queue has room
    await until(() => publisher.trySend('end') && sub.stdout.endsWith('end\n'), { interval: 100 })
    const printedCount = sub.stdout.split('x\n').length - 1
    assert.ok(printedCount > 0 && printedCount < 10_000, `${printedCount} messages were printed`)
  })

  it('fails if it is a proxy that its server rejects', async () => {
    using context = new Context()
    using server = new Pull({ context })
    const certificate = Certificate.generate()
    curveServer(server, { certificate, allow: [] })
    const ends = ['tcp://127.0.0.1:*', `>${await server.bind('tcp://127.0.0.1:*')}`]
    const { code, stderr } = await runCommand(
      'proxy',
      ...ends,
      '--type=pull-push',
      `--back-server-key=${certificate.publicKey}`,
    )
    assert.match(stderr, /the connection was refused: 400/)
    assert.equal(code, 1)
  })
})
