import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { chmodSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import {
  Certificate,
  curveClient,
  curveServer,
  Dealer,
  Pull,
  Push,
  Reply,
  Request,
  Router,
  Subscriber,
} from '../../src/index.ts'
import { freshFolder } from '../helpers/folder.ts'
import { itOnLinux } from '../helpers/linux.ts'
import { freePort } from '../helpers/port.ts'
import { czmq, killRunningCommands, runCommand } from './command.ts'

const ANY_ENDPOINT = '@tcp://127.0.0.1:*'

describe('the czmq command', () => {
  const folder = freshFolder()
  afterEach(killRunningCommands)

  const ipc = () => `ipc://${join(folder(), 'socket')}`

  it('passes lines from push to pull in order, and exits', async () => {
    const lines = Array.from({ length: 20_000 }, (_, index) => `line ${index}\n`).join('')
    // Uses TCP, because libzmq drops the last messages over IPC if the receiver is slow
    const pull = czmq('pull', ANY_ENDPOINT, '--count', '20000')
    const sent = await czmq('push', await pull.endpoint())
      .input(lines)
      .ended()
    assert.deepEqual(sent, { code: 0, signal: null, stdout: '', stderr: '' })
    const { code, signal, stdout } = await pull.ended()
    assert.deepEqual({ code, signal, stdout }, { code: 0, signal: null, stdout: lines })
  })

  for (const args of [
    ['pull', ANY_ENDPOINT],
    ['proxy', '--type', 'pull-push', ANY_ENDPOINT, ANY_ENDPOINT],
    ['monitor', '--type', 'pull', '--take', ANY_ENDPOINT],
  ])
    it(`${args[0]} disconnects a peer that exceeds --max-message-size`, async () => {
      using push = new Push({ linger: 0 })
      const disconnected = new Promise((resolve) => push.events.on('disconnect', resolve))
      const command = czmq(...args, '--max-message-size', '1000')
      push.connect(await command.endpoint())
      await push.send(Buffer.alloc(1001))
      await disconnected
      assert.equal(command.child.exitCode, null)
    })

  it('binds and connects to IPv6 addresses', async () => {
    const pull = czmq('pull', '@tcp://[::1]:*', '--count', '1')
    await czmq('push', await pull.endpoint())
      .input('hello\n')
      .ended()
    assert.equal((await pull.ended()).stdout, 'hello\n')
  })

  for (const status of [400, 500] as const) {
    it(`exits with 1 if its only server rejects it with status ${status}`, async () => {
      const certificate = Certificate.generate()
      using server = new Reply({ linger: 0 })
      using authenticator = curveServer(server, { certificate, allow: '*' })
      authenticator.use(() => ({ status }))
      const address = await server.bind('tcp://127.0.0.1:*')
      const { code, stderr } = await runCommand(
        ...['req', address, '--server-key', certificate.publicKey, '--message', 'hello'],
      )
      assert.equal(code, 1)
      assert.match(stderr, new RegExp(`refused: ${status}`))
    })
  }

  it('passes binary lines, and a last line without a newline', async () => {
    const bytes = Buffer.from('ff00fe0a0d0a80', 'hex')
    const pull = czmq('pull', ipc(), '--count', '3', '--hex')
    await czmq('push', ipc()).input(bytes).ended()
    assert.equal((await pull.ended()).stdout, 'ff00fe\n\n80\n')
  })

  it('exchanges text and binary frames with library sockets using --json', async () => {
    using socket = new Push()
    const pull = czmq('pull', ANY_ENDPOINT, '--json', '--count', '1')
    socket.connect(await pull.endpoint())
    await socket.send(['text ä', randomBytes(0), Buffer.from('ff00', 'hex')])
    const { stdout } = await pull.ended()
    assert.equal(stdout, '["text ä","",{"hex":"ff00"}]\n')
    using receiver = new Pull()
    const address = await receiver.bind('tcp://127.0.0.1:*')
    await czmq('send', address, '--json').input(stdout).ended()
    assert.deepEqual(
      (await receiver.receive()).map((each) => each.toString('hex')),
      ['7465787420c3a4', '', 'ff00'],
    )
  })

  it('sends files as messages, and writes raw bytes', async () => {
    const [one, other] = [join(folder(), 'one'), join(folder(), 'other')]
    const contents = [randomBytes(300_000), Buffer.from('second\n')]
    writeFileSync(one, contents[0] ?? '')
    writeFileSync(other, contents[1] ?? '')
    using receiver = new Pull()
    const address = await receiver.bind('tcp://127.0.0.1:*')
    await runCommand('push', address, '--file', one, '--file', other)
    assert.deepEqual([await receiver.receive(), await receiver.receive()], [[contents[0]], [contents[1]]])
    await czmq('push', address, '--raw').input('all\nof it').ended()
    assert.deepEqual(await receiver.receive(), [Buffer.from('all\nof it')])
    const pull = czmq('pull', ANY_ENDPOINT, '--raw', '--count', '1')
    using socket = new Push()
    socket.connect(await pull.endpoint())
    await socket.send(['a\n', 'b'])
    assert.equal((await pull.ended()).stdout, 'a\nb')
  })

  it('pub --wait publishes once that many subscribers have connected', async () => {
    const subscribers = ['n', 'news'].map((each) => czmq('sub', ipc(), '--subscribe', each, '--count', '2'))
    const sent = await czmq('pub', ipc(), '--wait', '2').input('other\nnews 1\nnews 2\n').ended()
    assert.equal(sent.code, 0, sent.stderr)
    for (const each of subscribers) assert.equal((await each.ended()).stdout, 'news 1\nnews 2\n')
  })

  it('rep replies with an echo, a fixed message or lines from stdin', async () => {
    const answering = [
      { args: ['--echo'], input: '', answers: 'one\ntwo\n' },
      { args: ['--message', 'same'], input: '', answers: 'same\nsame\n' },
      { args: [], input: 'first\nsecond\n', answers: 'first\nsecond\n' },
    ]
    await Promise.all(
      answering.map(async ({ args, input, answers }) => {
        const rep = czmq('rep', ANY_ENDPOINT, '--count', '2', ...args).input(input)
        const req = czmq('req', await rep.endpoint()).input('one\ntwo\n')
        assert.equal((await req.ended()).stdout, answers)
        assert.deepEqual(await rep.ended(), {
          code: 0,
          signal: null,
          stdout: 'one\ntwo\n',
          stderr: rep.stderr,
        })
      }),
    )
  })

  it('router prints routing ids and exchanges messages with a dealer', async () => {
    const router = czmq('router', ANY_ENDPOINT, '--count', '2')
    const address = await router.endpoint()
    const named = czmq('send', '--type', 'dealer', '--identity', 'ada', address).input('hello\n')
    assert.equal((await named.ended()).code, 0)
    await router.prints(/^ada\thello\n/)
    const dealer = czmq('dealer', address, '--message', 'who am I', '--count', '1')
    const name = await router.prints(/\n(0x00[0-9a-f]{8})\twho am I\n/)
    assert.ok(name)
    assert.equal((await router.ended()).code, 0)
    dealer.child.kill('SIGKILL')
    using peer = new Dealer()
    const answering = czmq('router', ANY_ENDPOINT)
    peer.connect(await answering.endpoint())
    await peer.send('a question')
    const id = await answering.prints(/^(0x00[0-9a-f]{8})\ta question\n/)
    answering.input(`${id}\tan answer\n`)
    assert.deepEqual(await peer.receive(), [Buffer.from('an answer')])
    answering.child.kill()
    assert.equal((await answering.ended()).signal, 'SIGTERM')
  })

  it('router fails with EHOSTUNREACH for an unknown recipient', async () => {
    const { code, stderr } = await runCommand('send', '--type', 'router', ANY_ENDPOINT, '-m', 'nobody\thello')
    assert.equal(code, 1)
    assert.match(stderr, /\nczmq: EHOSTUNREACH: Host unreachable/)
  })

  it('repeats messages no faster than --rate', async () => {
    using receiver = new Pull()
    const address = await receiver.bind('tcp://127.0.0.1:*')
    const start = performance.now()
    const push = czmq('push', address, '-m', 'a', '-m', 'b', '--count', '5', '--rate', '20').input()
    const got: string[] = []
    for (let index = 0; index < 5; index++) got.push(String((await receiver.receive())[0]))
    assert.deepEqual(got, ['a', 'b', 'a', 'b', 'a'])
    assert.ok(performance.now() - start >= 190, 'four times 50 ms')
    assert.equal((await push.ended()).code, 0)
  })

  it('stops receiving while stdout is not read', async () => {
    const pull = czmq('pull', ANY_ENDPOINT)
    const address = await pull.endpoint()
    pull.child.stdout.removeAllListeners('data').pause()
    using socket = new Push({ linger: 0 })
    socket.connect(address)
    // Only as much is accepted as fits into both queues (1000 messages each), the batch and the pipes
    let taken = 0
    const isTaken = () => socket.send('x'.repeat(10_000), { timeout: 1500 }).then(() => taken++ < 10_000)
    await assert.rejects(
      async () => {
        while (await isTaken());
      },
      { code: 'EAGAIN' },
    )
    assert.ok(taken > 0 && taken < 6000, `${taken} messages were taken`)
    pull.child.kill('SIGKILL')
    pull.child.stdout.resume()
    await pull.ended()
  })

  it('stops reading stdin while the send queue is full', async () => {
    // Nothing is received, so only as much is read as fits into the socket, the pipe and the process
    const line = `${'x'.repeat(1023)}\n`
    using receiver = new Pull({ receiveHighWaterMark: 1, linger: 0 })
    const push = czmq('push', await receiver.bind('tcp://127.0.0.1:*'))
    let taken = 0
    const stalled = (async () => {
      while (push.child.stdin.write(line.repeat(1000))) taken++
      for (;;) {
        const went = await Promise.race([
          new Promise<true>((resolve) => push.child.stdin.once('drain', () => resolve(true))),
          new Promise<false>((resolve) => setTimeout(resolve, 1000, false)),
        ])
        if (!went) return
        taken++
        push.child.stdin.write(line.repeat(1000))
      }
    })()
    await stalled
    assert.ok(taken < 100, `${taken} MB were taken`)
    push.child.kill('SIGKILL')
    await push.ended()
  })

  it('uses CURVE certificates, and reports a wrong key', async () => {
    const path = (name: string) => join(folder(), name)
    const { stdout, code } = await runCommand('keygen', path('server'))
    assert.equal(code, 0)
    await runCommand('keygen', path('ada'), '--meta', 'name=Ada')
    assert.equal(stdout.trim(), (await Certificate.load(path('server'))).publicKey)
    const server = ['--certificate', path('server'), '--allow', path('ada')]
    const pull = czmq('pull', ANY_ENDPOINT, '--count', '1', ...server)
    const address = await pull.endpoint()
    const stranger = await runCommand('push', address, '--server-key', path('server'), '-m', 'no', '-v')
    assert.equal(stranger.code, 1)
    assert.match(stranger.stderr, /\nczmq: the connection was refused: 400/)
    const wrong = await runCommand('push', address, '--server-key', path('ada'), '-m', 'no', '-t', '2500ms')
    assert.equal(wrong.code, 1)
    assert.match(
      wrong.stderr,
      /^czmq: timed out: a connection was made, but the handshake failed; .*; the message may be lost\n$/,
    )
    const ada = ['--certificate', path('ada'), '--server-key', stdout.trim()]
    chmodSync(path('ada_secret'), 0o444)
    assert.match((await runCommand('push', address, ...ada, '-m', 'no')).stderr, /mount.*--allow-exposed/)
    assert.equal((await runCommand('push', address, ...ada, '--allow-exposed', '-m', 'a secret')).code, 0)
    assert.equal((await pull.ended()).stdout, 'a secret\n')
  })

  it('monitor prints each event as it happens, and explains a key error', async () => {
    const path = (name: string) => join(folder(), name)
    await Certificate.generate().save(path('server'))
    const server = czmq('pull', ANY_ENDPOINT, '--certificate', path('server'), '--allow', path('server'))
    const address = await server.endpoint()
    const args = [address, '--type', 'push', '--server-key', path('server')]
    const text = czmq('monitor', ...args)
    await text.prints(/^\d{4}-\d\d-\d\dT[\d:.]+Z connect tcp:/m)
    await text.prints(/Z handshake:error:auth tcp:\S+ 400: /)
    text.child.kill('SIGINT')
    const json = czmq('monitor', ...args, '--json')
    const line = await json.prints(/^(\{.*"handshake:error:auth".*\})$/m)
    const { type, error, time } = JSON.parse(line)
    assert.deepEqual(
      [type, error.status, Number.isNaN(Date.parse(time))],
      ['handshake:error:auth', 400, false],
    )
    json.child.kill('SIGINT')
    assert.equal((await text.ended()).signal, 'SIGINT')
  })

  it('monitor takes no messages away from workers', async () => {
    using socket = new Push()
    const address = await socket.bind('tcp://127.0.0.1:*')
    const monitor = czmq('monitor', address, '--type', 'push')
    await monitor.prints(/ (?:handshake:\S+|disconnect) /)
    using worker = new Pull()
    worker.connect(address)
    for (let index = 0; index < 100; index++) await socket.send(String(index))
    for (let index = 0; index < 100; index++)
      assert.equal(String(await worker.receive({ timeout: 20_000 })), String(index))
    monitor.child.kill('SIGINT')
  })

  it('keygen creates secret files with owner-only permissions, and never overwrites a file', async () => {
    const file = join(folder(), 'mine')
    writeFileSync(`${file}_secret`, 'precious')
    const { code, stderr, stdout } = await runCommand('keygen', file)
    assert.deepEqual([code, stdout], [1, ''])
    assert.equal(
      stderr,
      `czmq: ${file} or ${file}_secret already exists; remove it, or choose another name\n`,
    )
    assert.equal(readFileSync(`${file}_secret`, 'utf8'), 'precious')
    assert.throws(() => readFileSync(file), { code: 'ENOENT' })
  })

  it('proxy forwards requests to workers, and is stopped by a signal', async () => {
    const proxy = czmq('proxy', ANY_ENDPOINT, ANY_ENDPOINT)
    const [, front = ''] =
      /bound to (\S+)/.exec(await proxy.prints(/bound to .*\n.*bound to .*\n/, 'stderr')) ?? []
    const back = proxy.stderr.match(/bound to (\S+)/g)?.[1]?.slice('bound to '.length) ?? ''
    const worker = czmq('rep', `>${back}`, '--message', 'done', '--count', '1')
    assert.equal((await runCommand('req', front, '-m', 'work')).stdout, 'done\n')
    assert.equal((await worker.ended()).stdout, 'work\n')
    proxy.child.kill('SIGTERM')
    assert.equal((await proxy.ended()).signal, 'SIGTERM')
  })

  /** Creates a certificate for each name, and saves it under that name. */
  async function certificates<const Name extends string>(
    ...names: Name[]
  ): Promise<Record<Name, Certificate>> {
    const made = names.map((name) => [name, Certificate.generate()] as const)
    await Promise.all(made.map(([name, each]) => each.save(join(folder(), name))))
    return Object.fromEntries(made) as Record<Name, Certificate>
  }

  it('proxy authenticates clients by key, and uses CURVE to connect to the service', async () => {
    const path = (name: string) => join(folder(), name)
    const { own, ada, eve, service } = await certificates('own', 'ada', 'eve', 'service')
    using reply = new Reply()
    using _authenticator = curveServer(reply, { certificate: service, allow: [own] })
    const back = `>${await reply.bind('tcp://127.0.0.1:*')}`
    const keys = ['--front-allow', path('ada'), '--back-server-key', service.publicKey]
    const proxy = czmq('proxy', ANY_ENDPOINT, back, '--certificate', path('own'), ...keys)
    const front = await proxy.endpoint()

    using stranger = new Request({ linger: 0 })
    curveClient(stranger, { serverKey: own.publicKey, certificate: eve })
    const refused = new Promise<void>((resolve) => {
      stranger.events.once('handshake:error:auth', () => resolve())
    })
    stranger.connect(front)
    await refused

    using request = new Request()
    curveClient(request, { serverKey: own.publicKey, certificate: ada })
    request.connect(front)
    await request.send('question')
    assert.equal(String(await reply.receive()), 'question')
    await reply.send('answer')
    assert.equal(String(await request.receive()), 'answer')
  })

  it('proxy connects to its source with CURVE, and authenticates workers and capture clients by key', async () => {
    const path = (name: string) => join(folder(), name)
    const { own, source, worker, listener } = await certificates('own', 'source', 'worker', 'listener')
    using push = new Push()
    using _authenticator = curveServer(push, { certificate: source, allow: [own] })
    const front = `>${await push.bind('tcp://127.0.0.1:*')}`
    const keys = ['--front-server-key', path('source'), '--back-allow', path('worker')]
    const capture = ['--capture', 'tcp://127.0.0.1:*', '--capture-allow', path('listener')]
    const proxy = czmq(
      'proxy',
      front,
      ANY_ENDPOINT,
      '--type',
      'pull-push',
      '--certificate',
      path('own'),
      ...keys,
      ...capture,
    )
    await proxy.prints(/bound to .*\n.*bound to .*\n/, 'stderr')
    const [back = '', copies = ''] = [...proxy.stderr.matchAll(/bound to (\S+)/g)].map(([, where]) => where)

    using subscriber = new Subscriber()
    curveClient(subscriber, { serverKey: own.publicKey, certificate: listener })
    subscriber.subscribe('')
    subscriber.connect(copies)
    using pull = new Pull()
    curveClient(pull, { serverKey: own.publicKey, certificate: worker })
    pull.connect(back)
    let copy = null
    // Copies are published, so those before the subscription are lost
    while (copy === null) {
      await push.send('work')
      assert.equal(String(await pull.receive()), 'work')
      copy = subscriber.tryReceive()
    }
    assert.equal(String(copy), 'work')
  })

  itOnLinux('beacon publishes and receives announcements', async () => {
    const port = String(await freePort('udp'))
    const heard = czmq(
      'beacon',
      '-p',
      port,
      '--interface',
      'lo',
      '--subscribe',
      'service',
      '--count',
      '1',
      '--json',
    )
    const speaks = czmq(
      'beacon',
      '-p',
      port,
      '--interface',
      'lo',
      '--publish',
      'service 1',
      '--interval',
      '50ms',
    )
    assert.deepEqual(JSON.parse((await heard.ended()).stdout), { address: '127.0.0.1', data: 'service 1' })
    speaks.child.kill('SIGINT')
    assert.equal((await speaks.ended()).signal, 'SIGINT')
  })

  it('bench works with a second bench process or with an ordinary socket', async () => {
    const receive = czmq('bench', 'receive', ANY_ENDPOINT, '--count', '2000', '--json')
    const sent = await runCommand(
      'bench',
      'send',
      await receive.endpoint(),
      '--count',
      '2000',
      '--size',
      '10',
      '--json',
    )
    assert.equal(JSON.parse(sent.stdout).messages, 2000)
    const measured = JSON.parse((await receive.ended()).stdout)
    assert.equal(measured.messages, 2000)
    assert.ok(measured['messages/s'] > 0 && measured['MB/s'] > 0)
    using router = new Router()
    const request = czmq('bench', 'request', await router.bind('tcp://127.0.0.1:*'), '--count', '20')
    for (let index = 0; index <= 20; index++) await router.send(await router.receive())
    assert.match((await request.ended()).stdout, /^role request, round trips 20, min µs [\d.]+, median µs /)
  })
})
