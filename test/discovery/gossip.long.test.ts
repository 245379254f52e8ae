import assert from 'node:assert/strict'
import { Gossip, zmq } from '../../src/index.ts'
import { runChild, runCode } from '../helpers/child.ts'
import { EVENT_LOOPS } from '../helpers/tools.ts'

const WAIT_OPTIONS = { timeout: 30_000 }

describe('Gossip', () => {
  let nodes: Gossip[]
  beforeEach(() => {
    nodes = []
  })
  afterEach(() => {
    for (const each of nodes) each.close()
  })

  function node(options?: ConstructorParameters<typeof Gossip>[0]): Gossip {
    const made = new Gossip(options)
    nodes.push(made)
    return made
  }

  it('delivers a published tuple to all nodes', async () => {
    const base = node({ name: 'base' })
    const endpoint = await base.bind('tcp://127.0.0.1:0')
    assert.equal(endpoint, `tcp://127.0.0.1:${base.port}`)
    const [one, other] = [node(), node()]
    one.connect(endpoint)
    other.connect(endpoint)
    one.publish('service', 'tcp://127.0.0.1:9000')
    for (const each of nodes)
      assert.deepEqual(await each.receive(WAIT_OPTIONS), { key: 'service', value: 'tcp://127.0.0.1:9000' })
    for (const each of nodes) assert.equal(each.status(), 1)
  })

  it('can be iterated until it is closed', async () => {
    const base = node()
    const found: string[] = []
    for (const key of ['a', 'b', 'c']) base.publish(key, key)
    for await (const { key } of base) {
      found.push(key)
      if (key === 'b') break
    }
    for await (const { key } of base) {
      found.push(key)
      base.close()
    }
    assert.deepEqual(found, ['a', 'b', 'c'])
  })

  it('rejects pending calls on close', async () => {
    const base = node()
    const waiting = base.receive()
    base.close()
    await assert.rejects(waiting, { code: 'EAGAIN' })
    base.close()
    await assert.rejects(base.receive(), { code: 'EBADF' })
    await assert.rejects(base.bind('inproc://gossip-face'), { code: 'EBADF' })
    for (const use of [() => base.publish('a', 'b'), () => base.status(), () => base.port])
      assert.throws(use, { code: 'EBADF' })
    assert.equal(base.closed, true)
  })

  it('rejects a receive on timeout or abort', async () => {
    const base = node()
    await assert.rejects(base.receive({ timeout: 10 }), { code: 'EAGAIN' })
    const controller = new AbortController()
    const waiting = base.receive({ signal: controller.signal })
    controller.abort(new Error('enough'))
    await assert.rejects(waiting, { message: 'enough' })
  })

  it('refuses an endpoint that is in use', async () => {
    const [one, other] = [node(), node()]
    const endpoint = await one.bind('tcp://127.0.0.1:0')
    await assert.rejects(other.bind(endpoint), { code: 'EADDRINUSE' })
    await one.bind('inproc://gossip-face')
    await assert.rejects(other.bind('inproc://gossip-face'), { code: 'EADDRINUSE' })
  })

  it('encrypts, and rejects a peer without keys, after the remedy for a key pair outside keys', async () => {
    const { code, stdout, stderr } = await runChild('test/discovery/children/misplaced-keys.ts')
    assert.equal(code, 0, stderr)
    const { refusal, result } = JSON.parse(stdout)
    assert.match(
      refusal,
      /publicKey, secretKey, which Gossip does not support\. To encrypt, set keys on each node, and pass serverKey to connect/,
    )
    assert.deepEqual(result, { hasArrived: true, isReadable: false, acceptsAnyPeer: false })
  })

  it('encrypts its connections with CURVE if keys is set', async () => {
    const keys = zmq.curveKeypair()
    const base = node({ keys })
    const endpoint = await base.bind('tcp://127.0.0.1:0')
    const friend = node({ keys: zmq.curveKeypair() })
    friend.connect(endpoint, { serverKey: keys.publicKey })
    friend.publish('sealed', 'yes')
    assert.deepEqual(await base.receive(WAIT_OPTIONS), { key: 'sealed', value: 'yes' })
    assert.throws(() => node().connect(endpoint, { serverKey: keys.publicKey }), {
      code: 'ERR_INVALID_ARG_VALUE',
    })
  })

  it('refuses invalid options without leaking handles', () => {
    for (const options of [
      null,
      1,
      { name: 1 },
      { keys: null },
      { zapDomain: 1 },
      { keys: { publicKey: 1 } },
    ])
      assert.throws(() => Reflect.construct(Gossip, [options]), { code: 'ERR_INVALID_ARG_TYPE' })
    assert.throws(() => new Gossip({ zapDomain: 'x'.repeat(256) }), { code: 'ERR_INVALID_ARG_VALUE' })
  })

  it('closes on asynchronous disposal', async () => {
    const base = node()
    await base[Symbol.asyncDispose]()
    assert.equal(base.closed, true)
  })

  for (const way of EVENT_LOOPS)
    it(`keeps the process alive only while a call waits, and is garbage-collected (${way})`, async () => {
      const { stdout, stderr, code } = await runCode(
        `
        import { Gossip, liveHandles } from '$src/index.ts'
        import { collectUntil } from '$test/helpers/gc.ts'
        const idle = new Gossip()
        await (async () => {
          const dropped = new Gossip()
          await dropped.receive({ timeout: 10 }).catch((error) => console.log(error.code))
          new Gossip()
        })()
        await collectUntil(() => liveHandles() <= 1)
        console.log(liveHandles())
        setTimeout(() => idle.publish('late', 'but it comes'), 50)
        console.log(await idle.receive())`,
        { execArgv: ['--expose-gc'], env: { CZMQ_EVENT_LOOP: way } },
      )
      assert.deepEqual(
        { stdout, stderr, code },
        { stdout: "EAGAIN\n1\n{ key: 'late', value: 'but it comes' }\n", stderr: '', code: 0 },
      )
    })
})
