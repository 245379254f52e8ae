import assert from 'node:assert/strict'
import { once } from 'node:events'
import { connect } from 'node:net'
import { Dealer, Dish, liveHandles, Pull, Push, Radio } from '../../src/index.ts'
import { countPausedDescriptors } from '../helpers/epoll.ts'
import { skipUnlessLinux } from '../helpers/linux.ts'
import { describePatched } from '../helpers/patched.ts'
import { freePort, portOf } from '../helpers/port.ts'
import { until } from '../helpers/until.ts'
import { keysOf } from '../security/authentication.ts'
import { closeAll, open, upTo } from '../sockets/ends.ts'
import * as zmtp from '../system/attacks/zmtp.ts'

const TIMEOUT_MS = 1500
const HEARTBEATS = { heartbeatInterval: 100, heartbeatTimeout: TIMEOUT_MS, heartbeatTimeToLive: TIMEOUT_MS }
const SIDES = { receiver: [HEARTBEATS, {}], sender: [{}, HEARTBEATS], both: [HEARTBEATS, HEARTBEATS] }
const SMALL_QUEUE = { receiveHighWaterMark: 4 }
const TASKS = upTo(300).map((index) => String(index).padEnd(1000))
const HANDSHAKE = Buffer.concat([zmtp.greeting('NULL'), zmtp.command('READY', zmtp.metadata('DEALER'))])

function nextEvent(socket: Pull | Dealer, type: 'handshake' | 'disconnect'): Promise<unknown> {
  return new Promise((resolve) => socket.events.once(type, resolve))
}

async function receiveTasks(socket: Pull | Dealer, count: number): Promise<string[]> {
  const received: string[] = []
  while (received.length < count) received.push(String(await socket.receive({ timeout: 10_000 })))
  return received
}

/** Counts the disconnects while the receiver is behind. */
async function countDisconnects(receiver: Pull, sender: Push, address: string): Promise<number> {
  let disconnects = 0
  sender.events.on('disconnect', () => disconnects++)
  receiver.connect(await sender.bind(address))
  await sender.sendMany(TASKS)
  await outlastHeartbeatTimeout()
  assert.deepEqual(await receiveTasks(receiver, TASKS.length), TASKS)
  await sender.send('end')
  assert.deepEqual(await receiveTasks(receiver, 1), ['end'])
  return disconnects
}

async function connectPeer(socket: Dealer, address = 'tcp://127.0.0.1:*') {
  const bound = await socket.bind(address)
  const peer = bound.startsWith('ipc://')
    ? connect(bound.slice('ipc://'.length))
    : connect(portOf(bound), '127.0.0.1')
  peer.setNoDelay().resume()
  const connected = nextEvent(socket, 'handshake')
  peer.write(HANDSHAKE)
  await connected
  return peer
}

/**
 * Waits until the tested sockets' heartbeat timeout has certainly passed. It connects a silent peer to a
 * socket with a longer timeout, and waits until libzmq drops that peer.
 */
async function outlastHeartbeatTimeout(): Promise<void> {
  const witness = open(new Dealer({ heartbeatInterval: 100, heartbeatTimeout: TIMEOUT_MS * 1.5 }))
  await once(await connectPeer(witness), 'close')
}

describePatched('a slow receiver with the patched library', () => {
  afterEach(async () => {
    closeAll()
    // Monitors close after their sockets
    await until(() => liveHandles() === 0)
  })

  it('stays connected to a Radio that sends heartbeats', async () => {
    const [radio, dish] = [
      open(new Radio({ ...HEARTBEATS, sendHighWaterMark: 0 })),
      open(new Dish(SMALL_QUEUE)),
    ]
    dish.join('news')
    dish.connect(await radio.bind('tcp://127.0.0.1:*'))
    await until(() => radio.trySend('', { group: 'news' }) && dish.readable)
    await radio.sendMany(TASKS, { group: 'news' })
    await outlastHeartbeatTimeout()
    await radio.send('end', { group: 'news' })
    const received: string[] = []
    while (received.at(-1) !== 'end') received.push(String((await dish.receive({ timeout: 10_000 }))[0]))
    assert.deepEqual(received.filter(Boolean), [...TASKS, 'end'])
  })

  it('stays connected and loses no message, whichever side sends heartbeats', async () => {
    const cases = Object.entries(SIDES).flatMap(([side, [own, peer]]) =>
      ['tcp', 'ws'].flatMap((transport) =>
        [{ server: {}, client: {} }, keysOf().options].map(async ({ server, client }) => {
          const receiver = open(new Pull({ ...SMALL_QUEUE, ...own, ...client }))
          const sender = open(new Push({ ...peer, ...server }))
          const disconnects = await countDisconnects(receiver, sender, `${transport}://127.0.0.1:*`)
          assert.equal(disconnects, 0, `${side}, ${transport}, ${sender.securityMechanism}`)
        }),
      ),
    )
    await Promise.all(cases)
  })

  it('receives a frame whose transfer takes longer than heartbeatTimeout', async () => {
    const receiver = open(new Dealer(HEARTBEATS))
    const peer = await connectPeer(receiver)
    const text = 'x'.repeat(20)
    for (const byte of zmtp.frame(text)) {
      peer.write(Buffer.of(byte))
      // Wait for a PING after each of the 22 bytes, so that the frame takes longer than the heartbeat timeout
      await once(peer, 'data')
    }
    assert.deepEqual(await receiveTasks(receiver, 1), [text])
    peer.destroy()
  })

  it('disconnects a silent peer after reading the backlog', async () => {
    const receiver = open(new Dealer({ ...SMALL_QUEUE, ...HEARTBEATS }))
    const peer = await connectPeer(receiver)
    const closed = once(peer, 'close')
    peer.write(Buffer.concat(TASKS.slice(0, 20).map((task) => zmtp.frame(task))))
    assert.deepEqual(await receiveTasks(receiver, 20), TASKS.slice(0, 20))
    await closed
  })

  for (const address of ['tcp://127.0.0.1:*', 'ipc://*']) {
    it(`receives the messages left in the kernel buffer after the sender at ${address} has closed`, async function () {
      // Other systems discard the buffer after a reset
      skipUnlessLinux(this)
      const receiver = open(new Dealer({ ...SMALL_QUEUE, heartbeatInterval: 300, heartbeatTimeout: 30_000 }))
      // A lingering socket of this library would keep the connection open until the receiver has read everything
      const peer = await connectPeer(receiver, address)
      const pausedBefore = countPausedDescriptors()
      const tasks = TASKS.slice(0, 30)
      await new Promise((resolve) =>
        peer.write(Buffer.concat(tasks.map((task) => zmtp.frame(task))), resolve),
      )
      await until(() => countPausedDescriptors() > pausedBefore)
      peer.destroy()
      // The next PING resets a TCP connection. libzmq then stops polling it, but emits no event yet.
      await until(() => countPausedDescriptors() <= pausedBefore)
      assert.deepEqual(await receiveTasks(receiver, tasks.length), tasks)
    })
  }

  it('continues to read after it has reconnected with a full queue', async () => {
    const receiver = open(new Pull(SMALL_QUEUE))
    const sender = open(new Push())
    const address = await sender.bind(`tcp://127.0.0.1:${await freePort('tcp')}`)
    receiver.connect(address)
    await sender.sendMany(TASKS.slice(0, 4))
    const disconnected = nextEvent(receiver, 'disconnect')
    sender.close()
    await disconnected
    const reconnected = nextEvent(receiver, 'handshake')
    const successor = open(new Push())
    await successor.bind(address)
    await reconnected
    assert.deepEqual(await receiveTasks(receiver, 4), TASKS.slice(0, 4))
    await successor.send('end')
    assert.deepEqual(await receiveTasks(receiver, 1), ['end'])
  })
})
