import assert from 'node:assert/strict'
import { MessageChannel } from 'node:worker_threads'
import {
  Publisher,
  Pull,
  Push,
  Reply,
  Request,
  Subscriber,
  XPublisher,
} from '../../src/sockets/classes/index.ts'
import type { SocketOptions } from '../../src/sockets/mixins/constructor-options.ts'
import * as types from '../../src/sockets/objects/index.ts'
import { closeAll, codeOf, freeAddress, join, open, upTo } from './ends.ts'

const SUBSCRIBE = 6
const UNSUBSCRIBE = 7

/** Subscribes by option numbers, as subclasses for zeromq.js do. */
class NumberedSubscriber extends Subscriber {
  set(option: number, topic: string): void {
    this.setStringOption(option, topic)
  }
}

/** An XPublisher that handles subscriptions manually. */
class Manual extends XPublisher {
  constructor(options?: SocketOptions<XPublisher>) {
    super({ ...options, manual: true })
  }

  accept(topic: string): void {
    this.setStringOption(SUBSCRIBE, topic)
  }
}

describe('prefetched messages', () => {
  afterEach(closeAll)

  it('are dropped on unsubscribe, unless another subscription matches', async () => {
    const [publisher, subscriber] = [open(new Publisher()), open(new Subscriber({ receiveTimeout: 30_000 }))]
    const address = await publisher.bind(freeAddress('inproc'))
    subscriber.subscribe('a', 'a2', 'b')
    subscriber.connect(address)
    for (const each of ['a1', 'a1', 'b1', 'a2', 'a3', 'b2']) await publisher.send([each, 'more'])
    assert.equal(String(await subscriber.receive()), 'a1,more')
    subscriber.unsubscribe('a')
    subscriber.subscribe('c')
    for (const expected of ['b1,more', 'a2,more', 'b2,more'])
      assert.equal(String(await subscriber.receive()), expected)
  })

  it('are filtered by subscriptions that were set through numeric socket options', async () => {
    const publisher = open(new Publisher())
    const subscriber = open(new NumberedSubscriber({ receiveTimeout: 30_000 }))
    const address = await publisher.bind(freeAddress('inproc'))
    for (const topic of ['a', 'b']) subscriber.set(SUBSCRIBE, topic)
    subscriber.connect(address)
    for (const each of ['a1', 'a2', 'b1']) await publisher.send(each)
    assert.equal(String(await subscriber.receive()), 'a1')
    subscriber.set(UNSUBSCRIBE, 'a')
    assert.equal(String(await subscriber.receive()), 'b1')
  })

  it('are filtered correctly with inverted or duplicate subscriptions', async () => {
    const publisher = open(new Publisher({ invertMatching: true }))
    const subscriber = open(new Subscriber({ invertMatching: true, receiveTimeout: 30_000 }))
    const address = await publisher.bind(freeAddress('inproc'))
    subscriber.subscribe('a', 'b', 'b')
    subscriber.connect(address)
    for (const each of ['c1', 'c2', 'd1']) await publisher.send(each)
    assert.equal(String(await subscriber.receive()), 'c1')
    subscriber.unsubscribe('b')
    subscriber.unsubscribe('a')
    for (const expected of ['c2', 'd1']) assert.equal(String(await subscriber.receive()), expected)
  })

  it('are scanned only once for any number of unsubscribe calls', async function () {
    // This takes a second. Scanning the messages for each unsubscribe would take minutes
    this.timeout(60_000)
    const [publisher, subscriber] = [open(new Publisher()), open(new Subscriber({ receiveTimeout: 30_000 }))]
    const address = await publisher.bind(freeAddress('inproc'))
    const topics = upTo(30_000).map((each) => `topic ${each}`)
    subscriber.subscribe('news', ...topics)
    subscriber.connect(address)
    for (const each of ['news', 'topic 1', 'news']) await publisher.send(each)
    assert.equal(String(await subscriber.receive()), 'news')
    subscriber.unsubscribe(...topics)
    assert.equal(String(await subscriber.receive()), 'news')
  })

  it('are not used by a manual XPublisher, so subscribe() applies to the last sender', async () => {
    const publisher = open(new Manual())
    const address = await publisher.bind(freeAddress('inproc'))
    const subscribers = ['a', 'b'].map((topic) => {
      const subscriber = open(new Subscriber({ receiveTimeout: 30_000 }))
      subscriber.connect(address)
      subscriber.subscribe(topic)
      return subscriber
    })
    const warnings: Error[] = []
    const warned = (warning: Error) => warnings.push(warning)
    process.on('warning', warned)
    for (const _ of subscribers) {
      const [request] = await publisher.receive()
      publisher.accept(String(request?.subarray(1)))
    }
    for (const topic of ['a', 'b']) await publisher.send(`${topic}!`)
    for (const [index, each] of subscribers.entries())
      assert.equal(String(await each.receive()), index === 0 ? 'a!' : 'b!')
    process.off('warning', warned)
    assert.deepEqual(warnings, [])
  })

  it("stay intact when another message's ArrayBuffer is transferred", async () => {
    const [pull, push] = [open(new Pull({ receiveTimeout: 30_000 })), open(new Push())]
    await join(pull, push, 'inproc')
    const { port1, port2 } = new MessageChannel()
    for (const each of ['one', 'two', 'three']) await push.send(each)
    const received: string[] = []
    for (let count = 0; count < 3; count++) {
      const [frame] = await pull.receive()
      received.push(String(frame))
      assert.throws(() => port1.postMessage(frame, [frame?.buffer as ArrayBuffer]), {
        name: 'DataCloneError',
      })
    }
    port1.close()
    port2.close()
    assert.deepEqual(received, ['one', 'two', 'three'])
  })
})

describe('receive calls on a Request or Reply', () => {
  afterEach(closeAll)

  it('stay queued until the previous request has been answered', async () => {
    const [reply, request] = [open(new Reply({ concurrentReceives: true })), open(new Request())]
    const questions = [reply.receive(), reply.receive()]
    await join(reply, request)
    for (const question of ['one', 'two']) {
      const answers = [request.send(question).then(() => request.receive())]
      assert.equal(String(await questions.shift()), question)
      assert.equal(await codeOf(reply.receive({ timeout: 0 })), questions.length > 0 ? 'EAGAIN' : 'EFSM')
      await reply.send(`${question}!`)
      assert.deepEqual((await Promise.all(answers)).map(String), [`${question}!`])
    }
  })

  it("wait for the socket's next send if they are made too early", async () => {
    const [reply, request] = [open(new Reply()), open(new Request())]
    await join(reply, request)
    const answering = async () => {
      for await (const [question] of reply) setImmediate(() => void reply.send(`${question}!`))
    }
    const answered = answering()
    const messages = request[Symbol.asyncIterator]()
    const room = Buffer.alloc(4)
    const ways = [
      async () => String(await request.receive()),
      async () => String((await messages.next()).value),
      async () => String((await request.batches().next()).value),
      async () => room.toString('utf8', 0, await request.receiveInto(room)),
      async () => {
        using message = await types.Message.recv(request)
        return String(message.contents)
      },
    ]
    for (const [index, way] of ways.entries()) {
      const answer = way()
      await request.send(index)
      assert.equal(await answer, `${index}!`)
    }
    reply.close()
    await answered
  })
})
