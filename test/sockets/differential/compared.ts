// Scripts whose logs must be the same with czmq and with zeromq.js. No step depends on time: `inproc://` has
// delivered a message when `send` returns.

import assert from 'node:assert/strict'
import type { Subscriber } from '../../../src/index.ts'
import { nextIteration, upTo } from '../ends.ts'
import { pickShape } from './ledger.ts'
import { EXACT_STYLES, READ, type ReadStyle, receiveWithoutOptions } from './reading.ts'
import { type AnySocket, ignoreTimeoutOrAbort, type Script } from './script.ts'

const STEPS = 16
const NO_WAITING = { receiveTimeout: 0 }

interface ReadStep {
  readonly count: number
  readonly isSlow: boolean
  readonly style: ReadStyle
}

function pickRead({ random }: Script): ReadStep {
  return {
    count: random.pick(1, 2, 5, 11, 40),
    isSlow: random.chance(40),
    style: random.pick(...EXACT_STYLES),
  }
}

/** Resolves to at most `count` messages. zeromq.js always uses `receive`. */
async function read(
  script: Script,
  socket: AnySocket,
  { count, isSlow, style }: ReadStep,
): Promise<Buffer[][]> {
  const messages: Buffer[][] = []
  const reader = { left: count, isSlow, options: {}, handle: (message: Buffer[]) => messages.push(message) }
  await (script.isCzmq ? READ[style] : receiveWithoutOptions)(socket, reader).catch(ignoreTimeoutOrAbort)
  script.log.push(`${style} ${count}${isSlow ? ' slowly' : ''}`)
  return messages
}

/** Two sockets send to each other, and the script logs their `readable` and `writable`. */
export async function exchange(script: Script): Promise<void> {
  const { random, ledger, log } = script
  const types = random.pick(['Pull', 'Push'], ['Pair', 'Pair'], ['Dealer', 'Dealer'], ['Router', 'Dealer'])
  const [bound, connected] = types.map((type, index) => {
    const options = { ...(type !== 'Push' && NO_WAITING), ...(type === 'Dealer' && { routingId: 'peer' }) }
    return {
      type,
      name: `${type} ${index}`,
      socket: script.open(type, options),
      envelope: type === 'Router' ? ['peer'] : [],
    }
  })
  assert.ok(bound && connected)
  connected.socket.connect(await script.bind(bound.socket, 'inproc'))
  // zeromq.js notices a new peer only when its socket is used
  void bound.socket.readable
  for (const _ of upTo(STEPS)) {
    const { type, name, socket, envelope } = random.pick(bound, connected)
    const action = random.pick('send', 'send', 'read', 'read', 'ask', 'yield')
    if (action === 'send' && type !== 'Pull') {
      for (const _message of upTo(random.pick(1, 3, 40)))
        await socket.send([...envelope, ...ledger.create(name, pickShape(random))])
    } else if (action === 'read' && type !== 'Push') {
      for (const message of await read(script, socket, pickRead(script)))
        log.push(
          `${message.slice(0, envelope.length)} ${ledger.check(name, message.slice(envelope.length)).id}`,
        )
    } else if (action === 'ask') log.push(`${name}: readable ${socket.readable}, writable ${socket.writable}`)
    else await nextIteration()
  }
}

/** A Request and a Reply take turns. */
export async function turns(script: Script): Promise<void> {
  const { random, ledger, log } = script
  let [sender, receiver] = [script.open('Request', NO_WAITING), script.open('Reply', NO_WAITING)]
  sender.connect(await script.bind(receiver, 'inproc'))
  const ask = async (): Promise<void> => {
    if (random.chance(50)) await nextIteration()
    if (random.chance(50)) log.push([sender, receiver].map((each) => [each.readable, each.writable]).join())
  }
  for (const _ of upTo(STEPS)) {
    await sender.send(ledger.create('peer', pickShape(random)))
    await ask()
    for (const message of await read(script, receiver, { ...pickRead(script), count: 1 }))
      log.push(ledger.check('peer', message).id)
    await ask()
    ;[sender, receiver] = [receiver, sender]
  }
}

/** A slow reader has two peers, which must take turns while both have messages. */
export async function fairQueueing(script: Script): Promise<void> {
  const { random, ledger, log } = script
  const [type, peerType] = random.pick<[string, string]>(['Pull', 'Push'], ['Router', 'Dealer'])
  const socket = script.open(type, NO_WAITING)
  const address = await script.bind(socket, 'inproc')
  const peers = ['a', 'b'].map((name) => ({ name, socket: script.open(peerType), queued: 0, passedOver: 0 }))
  for (const peer of peers) peer.socket.connect(address)
  for (const _ of upTo(STEPS)) {
    const peer = peers[random.below(2)] ?? assert.fail()
    for (const _message of upTo(random.pick(0, 1, 20))) {
      await peer.socket.send(ledger.create(peer.name, pickShape(random)))
      peer.queued++
    }
    log.push(`readable ${socket.readable}`)
    const style = random.pick('receive', 'iterate', 'tryReceive')
    const messages = await read(script, socket, { count: random.pick(1, 4, 9), isSlow: true, style })
    log.push(`${messages.length} messages`)
    for (const message of messages) {
      const { sender } = ledger.check(type, message.slice(type === 'Router' ? 1 : 0))
      for (const each of peers) {
        if (each.name === sender) each.queued--
        each.passedOver = each.name === sender || each.queued === 0 ? 0 : each.passedOver + 1
        assert.ok(each.passedOver <= 3, `${each.name} does not get its turn`)
      }
    }
  }
}

/** A Subscriber changes its topics while it has a backlog. With `conflate`, it gets the latest message. */
export async function topics(script: Script): Promise<void> {
  const { random, ledger, log } = script
  const conflate = random.chance(25)
  const publisher = script.open('Publisher')
  const socket = script.open('Subscriber', { ...NO_WAITING, conflate })
  const subscriber = socket as unknown as Subscriber
  socket.connect(await script.bind(publisher, 'inproc'))
  const subscribed = new Set<string>()
  const toggle = (topic: string): void => {
    if (subscribed.delete(topic)) subscriber.unsubscribe(topic)
    else {
      subscribed.add(topic)
      subscriber.subscribe(topic)
    }
  }
  // With conflate, use a single subscription, because libzmq conflates subscription messages too
  for (const topic of conflate ? [''] : ['A', 'B']) toggle(topic)
  for (const _ of upTo(2 * STEPS)) {
    const action = random.pick('send', 'read', 'read', 'toggle', 'toggle', 'yield')
    if (action === 'send') {
      // Reading `writable` makes the publisher process the pending subscriptions
      void publisher.writable
      for (const _message of upTo(random.pick(1, 3, 40)))
        await publisher.send(
          ledger.create('', conflate ? 'single' : pickShape(random), random.pick('A', 'B')),
        )
    } else if (action === 'read') {
      for (const message of await read(script, socket, pickRead(script)))
        log.push(ledger.check('', message).id)
    } else if (action === 'toggle' && !conflate) toggle(random.pick('A', 'B'))
    else await nextIteration()
    log.push(`${action}: ${[...subscribed]}`)
  }
}
