// Scripts with calls that overlap, time out and are aborted. They run only with czmq, and `Ledger` checks
// their messages. A missed wake-up makes a script hang.

import assert from 'node:assert/strict'
import { type MessageLike, Proxy as MessageProxy } from '../../../src/index.ts'
import { isPatched } from '../../helpers/patched.ts'
import type { Random } from '../../helpers/random.ts'
import { nextIteration, upTo } from '../ends.ts'
import { pickShape } from './ledger.ts'
import { READ, type ReadStyle, STOPPABLE_STYLES } from './reading.ts'
import { type AnySocket, ignoreTimeoutOrAbort, pickWaitOptions, type Script } from './script.ts'

type Handler = (message: Buffer[]) => void

function pickMarks(random: Random, ...names: ('send' | 'receive')[]): object {
  if (random.chance(50)) return {}
  return Object.fromEntries(names.map((name) => [`${name}HighWaterMark`, random.pick(1, 3, 50)]))
}

/** Reads until the socket is closed, switching between the receive methods at random. */
async function keepReading(script: Script, socket: AnySocket, handle: Handler): Promise<void> {
  const random = script.random.fork()
  while (!socket.closed) {
    const style = random.chance(3)
      ? random.pick<ReadStyle>('toReadable', 'readableStream')
      : random.pick(...STOPPABLE_STYLES)
    const [left, isSlow] = [random.pick(1, 2, 7, 40, 600), random.chance(25)]
    script.log.push(`${socket.constructor.name}: ${style} ${left}${isSlow ? ' slowly' : ''}`)
    await READ[style](socket, { left, isSlow, options: pickWaitOptions(random), handle }).catch(
      ignoreTimeoutOrAbort,
    )
    if (random.chance(20)) void (socket.readable || socket.writable)
    if (random.chance(50)) await nextIteration()
  }
}

/** Sends a few bursts of messages, each with a randomly chosen send method. */
async function sendBursts(
  script: Script,
  socket: AnySocket,
  name: string,
  envelope: string[] = [],
): Promise<void> {
  const { ledger } = script
  const random = script.random.fork()
  for (const _ of upTo(random.pick(2, 5))) {
    const [shape, options] = [pickShape(random), pickWaitOptions(random)]
    const [style, count] = [random.pick('await', 'overlap', 'overlap', 'try'), random.pick(1, 3, 40, 40, 600)]
    script.log.push(`${name}: sends ${count} ${shape}, ${style}`)
    const sends: Promise<unknown>[] = []
    for (const _message of upTo(count)) {
      const [id, ...frames] = ledger.create(name, shape)
      const message = [...envelope, id, ...frames]
      const refuse = (error: unknown): void => {
        ignoreTimeoutOrAbort(error)
        ledger.refuse(id)
      }
      if (style === 'await') await socket.send(message, options).catch(refuse)
      else if (style === 'overlap') sends.push(socket.send(message, options).catch(refuse))
      else if (!socket.trySend(message)) ledger.refuse(id)
    }
    await Promise.all(sends)
    if (random.chance(50)) await nextIteration()
  }
}

/** Runs a proxy, and pauses it now and then. */
function startProxy(script: Script, front: AnySocket, back: AnySocket): void {
  const proxy = new MessageProxy(front, back)
  const random = script.random.fork()
  const interrupt = async (): Promise<void> => {
    for (const action of upTo(random.pick(0, 3)).flatMap(() => ['pause', 'resume'] as const)) {
      for (const _ of upTo(random.below(20))) await nextIteration()
      proxy[action]()
    }
  }
  script.start(proxy.run())
  script.start(interrupt())
}

/** Two sockets send to each other, directly or through a proxy. Nothing may be lost. */
export async function bothDirections(script: Script): Promise<void> {
  const { random, ledger } = script
  const type = random.pick('Dealer', 'Dealer', 'Pair')
  const transport = random.pick('tcp', 'inproc')
  const open = (): AnySocket => script.open(type, pickMarks(random, 'send', 'receive'))
  const [left, right] = [open(), open()]
  if (random.chance(50)) {
    const [front, back] = [open(), open()]
    left.connect(await script.bind(front, transport))
    right.connect(await script.bind(back, transport))
    startProxy(script, front, back)
  } else left.connect(await script.bind(right, transport))
  script.start(keepReading(script, left, (message) => ledger.check('left', message)))
  script.start(keepReading(script, right, (message) => ledger.check('right', message)))
  await Promise.all([sendBursts(script, left, 'left'), sendBursts(script, right, 'right')])
  await ledger.allArrived()
}

/** A Router and two Dealers send to each other. Each message must have the id of its own peer. */
export async function routing(script: Script): Promise<void> {
  const { random, ledger } = script
  const router = script.open('Router', { mandatory: true, ...pickMarks(random, 'send', 'receive') })
  const address = await script.bind(router, random.pick('tcp', 'inproc'))
  const dealers = new Map<string, AnySocket>()
  for (const routingId of ['a', 'b']) {
    const dealer = script.open('Dealer', { routingId, ...pickMarks(random, 'send', 'receive') })
    dealer.connect(address)
    await dealer.send('hello')
    await router.receive()
    dealers.set(routingId, dealer)
  }
  const checkAtRouter: Handler = ([id, ...message]) =>
    assert.equal(ledger.check('', message).sender, String(id))
  script.start(keepReading(script, router, checkAtRouter))
  const sending = [...dealers].flatMap(([name, dealer]) => {
    const check: Handler = (message) => assert.equal(ledger.check(name, message).sender, `to ${name}`)
    script.start(keepReading(script, dealer, check))
    return [sendBursts(script, dealer, name), sendBursts(script, router, `to ${name}`, [name])]
  })
  await Promise.all(sending)
  await ledger.allArrived()
}

/** Each class that receives from several peers, with the class of those peers. */
const RECEIVERS = [
  ['Pull', 'Push'],
  ['Dealer', 'Dealer'],
  ['Router', 'Dealer'],
  ['Subscriber', 'XPublisher'],
  ['XSubscriber', 'XPublisher'],
] as const

/**
 * Peers close or are disconnected while their messages are unread. In some runs, the socket feeds a proxy
 * with a slow receiver. The unread messages may be lost, but every message that arrives must be whole, and
 * all messages of the last peer must arrive.
 */
export async function endingPeers(script: Script): Promise<void> {
  const { random, ledger } = script
  const [type, peerType] = random.pick<readonly [string, string]>(...RECEIVERS)
  const option = random.pick<object>({ immediate: true }, { reconnectInterval: -1 }, {})
  // The queue is unlimited, because a socket with a full queue would not notice that its peer has closed. The
  // socket must not reconnect, because another test may have taken the peer's port
  const socket = script.open(type, { receiveHighWaterMark: 0, reconnectInterval: 600_000, ...option })
  const events = script.closeAtEnd(socket.events)
  const nextEvent = (name: 'handshake' | 'disconnect' | 'connect:retry'): Promise<unknown> =>
    new Promise((resolve) => events.once(name, resolve))
  let sink = socket
  let proxy: MessageProxy | null = null
  if (random.chance(40)) {
    const back = script.open('Push', { sendHighWaterMark: 1 })
    sink = script.open('Pull', { receiveHighWaterMark: 1 })
    sink.connect(await script.bind(back, 'inproc'))
    // A proxy refuses to run without an endpoint
    await script.bind(socket, 'inproc')
    proxy = new MessageProxy(socket, back)
    script.start(proxy.run())
  }
  if (type === 'Subscriber') (socket as AnySocket & { subscribe(): void }).subscribe()
  if (type === 'XSubscriber') await socket.send('\x01')
  const check: Handler = (message) => {
    const { sender } = ledger.check('', message.slice(type === 'Router' ? 1 : 0))
    if (type === 'Router') assert.equal(String(message[0]), sender)
  }

  async function connectPeer(name: string): Promise<{ peer: AnySocket; address: string }> {
    const peer = script.open(peerType, {
      sendHighWaterMark: 0,
      ...(type === 'Router' && { routingId: name }),
    })
    const address = await script.bind(peer, 'tcp')
    const connected = nextEvent('handshake')
    socket.connect(address)
    await connected
    if (peerType === 'XPublisher') await peer.receive()
    for (const _ of upTo(random.pick(12, 60, 300))) await peer.send(ledger.create(name, pickShape(random)))
    return { peer, address }
  }

  for (const name of ['first', 'second', 'third'].slice(random.below(3))) {
    const { peer, address } = await connectPeer(name)
    const style = random.pick('receive', 'iterate', 'receiveMany', 'receiveInto', 'poll')
    const reader = { left: random.pick(1, 4, 11), isSlow: random.chance(30), options: {}, handle: check }
    await READ[style](sink, reader)
    if (random.chance(50)) void (socket.readable || socket.writable)
    // An unpatched libzmq can abort if a connection ends in the very moment in which it reads a message
    if (!isPatched) proxy?.pause()
    const disconnects = random.chance(50)
    script.log.push(`after ${style}, ${name} ${disconnects ? 'is disconnected' : 'ends'}`)
    // With `immediate`, wait for the retry event, because libzmq reports the disconnection before it has
    // removed the connection
    const ended = nextEvent('immediate' in option ? 'connect:retry' : 'disconnect')
    if (disconnects) socket.disconnect(address)
    else peer.close()
    if (!disconnects) await ended
    if (random.chance(50)) void (socket.readable || socket.writable)
    if (!isPatched) await new Promise((resolve) => setTimeout(resolve, 1))
    if (!isPatched) proxy?.resume()
    ledger.giveUp(name)
  }
  await connectPeer('last')
  script.start(keepReading(script, sink, check))
  await ledger.allArrived()
}

/**
 * Clients send requests to an echo server, directly or through a proxy. Each client must get its own replies.
 */
export async function requests(script: Script): Promise<void> {
  const { random, ledger } = script
  const transport = random.pick('tcp', 'inproc')
  const server = script.open(random.pick('Reply', 'Router'))
  let address = await script.bind(server, transport)
  if (random.chance(40)) {
    const [front, back] = [script.open('Router'), script.open('Dealer')]
    back.connect(address)
    address = await script.bind(front, transport)
    startProxy(script, front, back)
  }
  const echo = (message: MessageLike[]): void => script.start(server.send(message))
  script.start(keepReading(script, server, echo))

  async function call(name: string, choices: Random): Promise<void> {
    const relaxed = choices.chance(50)
    const client = script.open('Request', { relaxed, correlate: relaxed })
    client.connect(address)
    const ask = async (): Promise<void> => {
      const request = ledger.create(name, pickShape(choices))
      await client.send(request)
      assert.equal(ledger.check(name, await client.receive()).id, request[0])
    }
    const allowReplacement = (error: unknown): void =>
      assert.equal((error as { code?: string }).code, 'ECANCELED')
    for (const _ of upTo(choices.pick(3, 30))) {
      for (const _replaced of upTo(relaxed ? choices.pick(0, 0, 1, 2) : 0)) {
        script.start(ask().catch(allowReplacement))
        if (choices.chance(50)) await nextIteration()
      }
      await ask()
    }
  }
  await Promise.all(['a', 'b', 'c'].map((name) => call(name, random.fork())))
}
