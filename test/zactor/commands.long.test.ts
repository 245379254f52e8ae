import assert from 'node:assert/strict'
import { type AnySocket, zactor, zframe, zmq, zmsg, zpoller, zsock, zstr } from '../../src/index.ts'
import { runCode } from '../helpers/child.ts'

type Actor = Parameters<typeof zstr.sendx>[0]

function toMessage(strings: string[]): zmsg.Zmsg {
  const message = zmsg.new()
  for (const each of strings) zmsg.addstr(message, each)
  return message
}

const senders: Record<string, (actor: Actor, ...strings: string[]) => void> = {
  'zstr.sendx': zstr.sendx,
  'zstr.sendm': (actor, ...strings) => {
    for (const each of strings.slice(0, -1)) zstr.sendm(actor, each)
    zstr.send(actor, strings.at(-1) ?? '')
  },
  'zsock.send': (actor, ...strings) =>
    Reflect.apply(zsock.send, undefined, [actor, 's'.repeat(strings.length), ...strings]),
  'zmsg.send': (actor, ...strings) => zmsg.send(toMessage(strings), actor),
  'zframe.send': (actor, ...strings) => {
    for (const [index, each] of strings.entries())
      zframe.send(zframe.from(each), actor, index < strings.length - 1 ? zframe.MORE : 0)
  },
}

function readMessage(message: zmsg.Zmsg | null): string[] {
  using received = message ?? assert.fail()
  return zmsg.frames(received).map((each) => String(zframe.data(each)))
}

const receivers: Record<string, (actor: AnySocket) => unknown[] | null> = {
  'zstr.recvx': (actor) => zstr.recvx(actor),
  'zstr.recv': (actor) => {
    const strings = [zstr.recv(actor)]
    while (zmq.getsockopt(actor, zmq.RCVMORE).some(Boolean)) strings.push(zstr.recv(actor))
    return strings
  },
  'zsock.recv': (actor) => zsock.recv(actor, 'sss'),
  'zmsg.recv': (actor) => readMessage(zmsg.recv(actor)),
  'zactor.recv': (actor) => readMessage(zactor.recv(actor as never)),
  'zframe.recv': (actor) => {
    const strings: string[] = []
    for (;;) {
      using frame = zframe.recv(actor) ?? assert.fail()
      strings.push(String(zframe.data(frame)))
      if (!zframe.more(frame)) return strings
    }
  },
}

describe("the commands of CZMQ's actors", () => {
  for (const [name, send] of Object.entries(senders))
    it(`work through ${name}`, () => {
      using node = zactor.new('zgossip')
      send(node, 'PUBLISH', 'key', 'value')
      send(node, 'STATUS')
      assert.deepEqual(zstr.recvx(node), ['DELIVER', 'key', 'value'])
      assert.deepEqual(zstr.recvx(node), ['STATUS', '1'])

      using proxy = zactor.new('zproxy')
      send(proxy, 'FRONTEND', 'PULL', `inproc://front.${name}`)
      assert.equal(zsock.wait(proxy), 0)
      send(proxy, 'BACKEND', 'PUSH', `inproc://back.${name}`)
      assert.equal(zsock.wait(proxy), 0)
      using faucet = zsock.newPush(`>inproc://front.${name}`)
      using sink = zsock.newPull(`>inproc://back.${name}`)
      zstr.send(faucet, 'hello')
      assert.equal(zstr.recv(sink), 'hello')

      using monitor = zactor.new('zmonitor', sink)
      send(monitor, 'LISTEN', 'LISTENING')
      send(monitor, 'START')
      assert.equal(zsock.wait(monitor), 0)
      zsock.bind(sink, 'tcp://127.0.0.1:*')
      assert.equal(zstr.recvx(monitor)?.[0], 'LISTENING')
    })

  for (const [name, receive] of Object.entries(receivers))
    it(`make a monitor send name, value and endpoint to ${name}`, () => {
      using socket = zsock.new(zmq.PULL)
      using monitor = zactor.new('zmonitor', socket)
      using poller = zpoller.new(monitor)
      zactor.send(monitor, 'LISTEN', 'LISTENING')
      zactor.send(monitor, 'START')
      for (let count = 0; count < 2; count++) {
        const port = zsock.bind(socket, 'tcp://127.0.0.1:*')
        assert.equal(zpoller.wait(poller, 30_000), monitor)
        assert.match(String(receive(monitor)), new RegExp(`^LISTENING,\\d+,tcp://127.0.0.1:${port}$`))
      }
      assert.equal(zstr.recvNowait(monitor), null)
    })

  it('throw if they fail, and leave the actor usable', () => {
    using node = zactor.new('zgossip')
    using monitor = zactor.new('zmonitor', node)
    assert.throws(() => zstr.sendx(node, 'BIND', 'bogus'), { code: 'ERR_INVALID_ARG_VALUE' })
    assert.throws(() => zstr.sendx(monitor, 'BOGUS'), { code: 'ERR_INVALID_ARG_VALUE' })
    zstr.send(node, 'PORT')
    assert.deepEqual(zstr.recvx(node), ['PORT', '0'])
  })

  it('do not make zgossip.recv return their reply as a key', async () => {
    const { code, stdout, stderr } = await runCode(`
      import { zgossip, zstr } from '$src/index.ts'
      const node = zgossip.new()
      zstr.send(node, 'STATUS')
      zgossip.publish(node, 'key', 'value')
      console.log(JSON.stringify(zgossip.recv(node)))`)
    assert.deepEqual({ code, stdout }, { code: 0, stdout: '{"key":"key","value":"value"}\n' })
    assert.match(stderr, /discarded the reply to STATUS/)
  })

  it('cause one warning if gossip does not know them', async () => {
    const { code, stderr } = await runCode(`
      import { zactor, zstr } from '$src/index.ts'
      const node = zactor.new('zgossip')
      for (const each of ['server/timeout', 'server/animate']) zstr.sendx(node, 'SET', each, '1')`)
    assert.equal(code, 0)
    assert.equal(stderr.match(/CZMQ_IGNORED_COMMAND/g)?.length, 1)
  })
})
