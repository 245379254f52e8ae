import assert from 'node:assert/strict'
import { type Zproxy, type Zsock, zmq, zproxy, zsock, zstr } from '../../src/index.ts'

type Operation = (proxy: Zproxy) => unknown

const OPERATIONS: Record<string, Operation> = {
  frontend: (proxy) => zproxy.frontend(proxy, zmq.PULL, 'inproc://lifecycle-front'),
  backend: (proxy) => zproxy.backend(proxy, zmq.PUSH, 'inproc://lifecycle-back'),
  capture: (proxy) => zproxy.capture(proxy, 'inproc://lifecycle-capture'),
  pause: zproxy.pause,
  resume: zproxy.resume,
  statistics: (proxy) => zproxy.statistics(proxy).frontend.sent.messages,
  domain: (proxy) => zproxy.domain(proxy, 'frontend', 'global'),
  plain: (proxy) => zproxy.plain(proxy, 'frontend'),
  verbose: zproxy.verbose,
  destroy: zproxy.destroy,
}

const allDestroyed = Object.fromEntries(Object.keys(OPERATIONS).map((name) => [name, 'ERR_CZMQ_DESTROYED']))
const allSucceed = Object.fromEntries(Object.keys(OPERATIONS).map((name) => [name, null]))

/** The error code of each operation in each state, or null if it works. */
const STATES: Record<string, { enter: Operation; expected: Record<string, string | null> }> = {
  fresh: { enter: () => undefined, expected: allSucceed },
  'with both ends': {
    enter: configureBothSides,
    expected: { ...allSucceed, frontend: 'EADDRINUSE', backend: 'EADDRINUSE' },
  },
  'with one end': {
    enter: (proxy) => OPERATIONS.frontend?.(proxy),
    expected: { ...allSucceed, frontend: 'EADDRINUSE' },
  },
  paused: { enter: (proxy) => zproxy.pause(proxy), expected: allSucceed },
  destroyed: { enter: (proxy) => zproxy.destroy(proxy), expected: { ...allDestroyed, destroy: null } },
  disposed: { enter: (proxy) => proxy[Symbol.dispose](), expected: { ...allDestroyed, destroy: null } },
}

function configureBothSides(proxy: Zproxy): void {
  OPERATIONS.frontend?.(proxy)
  OPERATIONS.backend?.(proxy)
}

describe('zproxy lifecycle:', () => {
  for (const [state, { enter, expected }] of Object.entries(STATES)) {
    it(`each operation succeeds or throws the expected error (${state})`, () => {
      const proxy = zproxy.new()
      try {
        enter(proxy)
        for (const [name, operation] of Object.entries(OPERATIONS)) {
          const code = expected[name]
          if (code) assert.throws(() => operation(proxy), { code }, name)
          else operation(proxy)
        }
      } finally {
        zproxy.destroy(proxy)
      }
    })
  }

  it('no message is lost or reordered when a socket is replaced under traffic', () => {
    const proxy = zproxy.new()
    configureBothSides(proxy)
    const faucet = zsock.newPush('>inproc://lifecycle-front')
    const sink = zsock.newPull()
    zsock.setRcvtimeo(sink, 30_000)
    zsock.connect(sink, 'inproc://lifecycle-back')
    for (let round = 0; round < 5; round++) {
      for (let count = 0; count < 200; count++) zstr.send(faucet, `${round} ${count}`)
      for (let count = 0; count < 200; count++) assert.equal(zstr.recv(sink), `${round} ${count}`)
      const address = `inproc://lifecycle-back-${round}`
      zproxy.backend(proxy, zmq.PUSH, address)
      zsock.connect(sink, address)
    }
    finish(proxy, faucet, sink)
  })

  it('queued messages are forwarded to a sink that connects late', () => {
    const proxy = zproxy.new()
    configureBothSides(proxy)
    const faucet = zsock.newPush('>inproc://lifecycle-front')
    for (let count = 0; count < 500; count++) zstr.send(faucet, String(count))
    const sink = zsock.newPull('>inproc://lifecycle-back')
    zsock.setRcvtimeo(sink, 30_000)
    for (let count = 0; count < 500; count++) assert.equal(zstr.recv(sink), String(count))
    finish(proxy, faucet, sink)
  })

  it('forwarding pauses while the capture socket is full, and then resumes', () => {
    const proxy = zproxy.new()
    configureBothSides(proxy)
    const capture = zsock.new(zmq.PULL)
    zsock.setRcvhwm(capture, 1)
    zsock.setRcvtimeo(capture, 30_000)
    zsock.bind(capture, 'inproc://lifecycle-capture')
    zproxy.capture(proxy, 'inproc://lifecycle-capture')
    const faucet = zsock.newPush('>inproc://lifecycle-front')
    const sink = zsock.newPull('>inproc://lifecycle-back')
    zsock.setRcvtimeo(sink, 30_000)
    for (let count = 0; count < 1500; count++) zstr.send(faucet, String(count))
    for (let count = 0; count < 1500; count++) {
      assert.equal(zstr.recv(capture), String(count))
      assert.equal(zstr.recv(sink), String(count))
    }
    zsock.destroy(capture)
    finish(proxy, faucet, sink)
  })
})

function finish(proxy: Zproxy, ...sockets: Zsock[]): void {
  for (const each of sockets) zsock.destroy(each)
  zproxy.destroy(proxy)
}
