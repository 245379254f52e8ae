import assert from 'node:assert/strict'
import { once } from 'node:events'
import { connect as dial, type Socket } from 'node:net'
import { constants } from 'node:os'
import { isPerConnectionError } from '../../src/direct/listener.ts'
import { encodeParts } from '../../src/direct/zmtp/encoder.ts'
import { DEALER } from '../../src/direct/zmtp/handshake.ts'
import { type Connection, type DirectOptions, isAvailable, listen } from '../../src/direct.ts'
import { describeIf } from '../helpers/skip.ts'
import { bytesOf } from '../helpers/zmtp.ts'

const OPTIONS: DirectOptions = {
  heartbeatInterval: 0,
  heartbeatTimeout: 0,
  heartbeatTimeToLive: 0,
  linger: 0,
  largestFrame: -1,
  usualFrame: 2 ** 20,
  mostFrames: 100,
  isValid: ([first]) => String(first) === 'valid',
}
const block = (time: number): unknown => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, time)
const suite = describeIf('a direct connection in the addon', isAvailable())

suite('a direct connection', () => {
  const closables: { close(): void }[] = []
  afterEach(() => {
    for (const each of closables.splice(0)) each.close()
  })

  /** Starts a listener, and returns a function that connects to it with `node:net`. */
  function serve(
    options: Partial<DirectOptions>,
    received: (text: string, waited: number, connection: Connection) => void = () => undefined,
  ) {
    const listener = listen({ kind: 'ipv4', host: '127.0.0.1', port: 0 }, { ...OPTIONS, ...options })
    closables.push(listener)
    listener.serve((connection) => {
      closables.push(connection)
      connection.start({
        ready: () => undefined,
        received: (messages, waited) => {
          for (const each of messages) received(String(each), waited, connection)
        },
        ended: () => undefined,
      })
      connection.receive()
    })
    return async (bytes: Buffer): Promise<Socket> => {
      const peer = dial(Number(/\d+$/.exec(listener.address)), '127.0.0.1').setNoDelay()
      closables.push({ close: () => peer.destroy() })
      await once(
        peer.on('error', () => undefined),
        'connect',
      )
      peer.resume().write(bytes)
      return peer
    }
  }

  it('sends the replies of its message listener before the next tick', async () => {
    const isSent = await new Promise<boolean>((resolve, reject) => {
      const connect = serve({}, (_text, _waited, connection) => {
        let marker = connection.mark()
        // Before any tick that sending could schedule
        process.nextTick(() => resolve(marker.isPassed))
        for (const each of ['one', 'two', 'three']) connection.send([each])
        marker = connection.mark()
      })
      connect(Buffer.concat([DEALER.opening, ...encodeParts(['request'], 3)])).catch(reject)
    })
    assert.equal(isSent, true)
  })

  it('closes after handshakeTimeout unless the peer has completed the handshake or sent a ZMTP 1.0 message', async () => {
    const connect = serve({ handshakeTimeout: 200 })
    const kept = [await connect(bytesOf('\x01\0\x06\0valid')), await connect(DEALER.opening)]
    const request = `GET /health HTTP/1.1\r\nHost: 127.0.0.1\r\nUser-Agent: ${'probe '.repeat(60)}\r\n\r\n`
    const dropped = await Promise.all([DEALER.opening.subarray(0, 70), bytesOf(request)].map(connect))
    await Promise.all(dropped.map((each) => new Promise((resolve) => each.once('close', resolve))))
    assert.deepEqual(
      kept.map((each) => each.closed),
      [false, false],
    )
  })

  it('reports how long each message has waited while JavaScript was busy', async () => {
    const waits = new Map<string, number>()
    const events = new EventTarget()
    const connect = serve({}, (text, waited) => {
      waits.set(text, waited)
      events.dispatchEvent(new Event(text))
    })
    const peer = await connect(Buffer.concat([DEALER.opening, ...encodeParts(['first'], 3)]))
    await once(events, 'first')
    const start = performance.now()
    peer.write(Buffer.concat(encodeParts(['early'], 3)))
    // Block in steps, so that the I/O thread gets to run even if the whole process is stalled
    for (let step = 0; step < 30; step++) block(20)
    peer.write(Buffer.concat(encodeParts(['late'], 3)))
    await once(events, 'late')
    const [early = 0, late = 0] = [waits.get('early'), waits.get('late')]
    assert.ok(early > late + 100 && early <= performance.now() - start, `${early} and ${late} ms`)
  })

  it('delivers one batch in each event loop iteration, even if its listener calls receive', async () => {
    const count = 5000
    const messages = Array.from({ length: count }, () => encodeParts(['x'.repeat(100)], 3)).flat()
    let [received, nested] = [0, 0]
    await new Promise<void>((resolve, reject) => {
      const connect = serve({}, (_text, _waited, connection) => {
        const before = ++received
        if (before === 1) connection.receive()
        nested += received - before
        if (received === count) resolve()
      })
      connect(Buffer.concat([DEALER.opening, ...messages])).catch(reject)
    })
    assert.equal(nested, 0)
  })

  it('distinguishes per-connection accept errors from process-wide ones', () => {
    const { ECONNABORTED, EPROTO, EMFILE, ENOMEM } = constants.errno
    assert.deepEqual([ECONNABORTED, EPROTO, EMFILE, ENOMEM].map(isPerConnectionError), [
      true,
      true,
      false,
      false,
    ])
  })
})
