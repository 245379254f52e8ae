/** Sockets on which no call waits; run as `idle-sockets.ts <scenario> <place>`. */
import { isMainThread, Worker, workerData } from 'node:worker_threads'
import {
  Context,
  Dealer,
  Dish,
  Pull,
  Push,
  Radio,
  Router,
  type Socket,
  Subscriber,
  XPublisher,
} from '../../../src/index.ts'

const WAIT_OPTIONS = { timeout: 60_000 }

function delay(milliseconds: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, milliseconds))
}

/** Waits for three round trips through the I/O thread, and for the timer that checks idle sockets. */
async function settle(): Promise<void> {
  const [pull, push] = [new Pull(), new Push()]
  push.connect(await pull.bind('tcp://127.0.0.1:*'))
  for (let count = 0; count < 3; count++) {
    await push.send('')
    await pull.receive(WAIT_OPTIONS)
    await delay(60)
  }
  pull.close()
  push.close()
}

/** Retries the bind, because a port is released some time after its socket was closed. */
async function bindAgain(socket: Socket, address: string): Promise<void> {
  for (const end = Date.now() + WAIT_OPTIONS.timeout; ; await delay(5)) {
    try {
      return void (await socket.bind(address))
    } catch (error) {
      if (Date.now() > end) throw error
    }
  }
}

/** Returns the bytes in Buffers and in total, after a full garbage collection. */
async function measureMemory(): Promise<[buffers: number, all: number]> {
  for (let count = 0; count < 5; count++) {
    globalThis.gc?.()
    await delay(20)
  }
  const { arrayBuffers, external, rss } = process.memoryUsage()
  return [arrayBuffers + external, rss]
}

/** Ways to receive `count` messages and drop them. */
const drops: ((pull: Pull, count: number) => Promise<unknown>)[] = [
  async (pull, count) => {
    for (let received = 0; received < count; received++) await pull.receive(WAIT_OPTIONS)
  },
  async (pull, count) => {
    for (let received = 0; received < count;) received += (await pull.receiveMany(100, WAIT_OPTIONS)).length
  },
  (pull, count) => {
    const ending = new AbortController()
    const deliver = (messages: unknown[]): void => {
      count -= messages.length
      if (count === 0) ending.abort()
    }
    return pull.consume(deliver, { signal: ending.signal }).catch(() => undefined)
  },
]

const scenarios: Record<string, () => Promise<unknown>> = {
  async 'a new publisher'() {
    using subscriber = new Subscriber()
    subscriber.subscribe('news')
    using publisher = new XPublisher()
    publisher.connect(await subscriber.bind('tcp://127.0.0.1:*'))
    return String(await publisher.receive(WAIT_OPTIONS))
  },

  async 'a restarted publisher'() {
    using subscriber = new Subscriber({ reconnectInterval: 5 })
    subscriber.subscribe('news')
    const before = new XPublisher()
    const address = await before.bind('tcp://127.0.0.1:*')
    subscriber.connect(address)
    await before.receive(WAIT_OPTIONS)
    before.close()
    using after = new XPublisher()
    await bindAgain(after, address)
    return String(await after.receive(WAIT_OPTIONS))
  },

  async 'a restarted client with a name'() {
    using router = new Router()
    const address = await router.bind('tcp://127.0.0.1:*')
    const answers: string[] = []
    for (const text of ['before', 'after']) {
      using context = new Context()
      using client = new Dealer({ context, routingId: 'ada' })
      client.connect(address)
      await client.send(text)
      answers.push(String(await router.receive(WAIT_OPTIONS)))
      client.close()
      // This returns when the connection is closed
      context.close()
      await settle()
    }
    return answers.join(' ')
  },

  async 'a new radio'() {
    using dish = new Dish()
    dish.join('news')
    using radio = new Radio()
    radio.connect(await dish.bind('tcp://127.0.0.1:*'))
    for (let count = 0; count < 5; count++) {
      radio.trySend(String(count), { group: 'news' })
      await settle()
    }
    const first = dish.tryReceive()
    return first && Number(String(first[0])) < 4
  },

  /** Measures the CPU time in milliseconds while messages stay unread. */
  async 'unread messages'() {
    const sockets: Socket[] = []
    for (let count = 0; count < 50; count++) {
      const [pull, push] = [new Pull(), new Push()]
      push.connect(await pull.bind('tcp://127.0.0.1:*'))
      await push.sendMany(['one', 'two', 'three'])
      sockets.push(pull, push)
    }
    await settle()
    const before = process.cpuUsage()
    await delay(1000)
    const { user, system } = process.cpuUsage(before)
    for (const each of sockets) each.close()
    return (user + system) / 1000 < 300
  },

  /**
   * Checks that less than 1 MB is retained after receiving 8 MB, for each receive method and message size.
   */
  async 'dropped messages'() {
    const results: boolean[] = []
    for (const drop of drops) {
      using pull = new Pull()
      using push = new Push()
      push.connect(await pull.bind('tcp://127.0.0.1:*'))
      for (const size of [8_000_000, 2_000_000, 4000]) {
        const [before] = await measureMemory()
        const count = 8_000_000 / size
        await Promise.all([drop(pull, count), push.sendMany(Array(count).fill(Buffer.alloc(size)))])
        results.push((await measureMemory())[0] - before < 1_000_000)
      }
    }
    return results.join(' ')
  },

  /** Checks that memory shared by subscribers in one process is freed once all have received the message. */
  async 'a shared message'() {
    using publisher = new XPublisher()
    const address = await publisher.bind('inproc://shared')
    const subscribers = [new Subscriber(), new Subscriber()]
    for (const each of subscribers) {
      each.connect(address)
      each.subscribe('')
    }
    const message = Buffer.alloc(50_000_000, 1)
    const [, before] = await measureMemory()
    await publisher.send(message)
    for (const each of subscribers) await each.receive(WAIT_OPTIONS)
    const [, after] = await measureMemory()
    for (const each of subscribers) each.close()
    return after - before < message.length / 2
  },

  async 'nobody refers to it'() {
    const address = await new Pull().bind('tcp://127.0.0.1:*')
    const { gc } = globalThis
    const collecting = setInterval(() => gc?.(), 20)
    using next = new Pull()
    await bindAgain(next, address)
    clearInterval(collecting)
    return 'closed'
  },
}

const [, file = '', scenario = '', place] = process.argv
if (isMainThread && place === 'worker') new Worker(file, { workerData: scenario })
else console.log(await scenarios[isMainThread ? scenario : (workerData as string)]?.())
