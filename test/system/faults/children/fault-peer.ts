/**
 * A peer that is stopped and killed: `fault-peer <type> <address>`. It prints `bound <address>` if it binds,
 * and then each message. Messages contain their source and a sequence number.
 */
import { writeSync } from 'node:fs'
import { Dealer, Publisher, Pull, Push, Reply, Request, Router, Subscriber } from '../../../../src/index.ts'

const [, , type = '', address = '', pause = '5'] = process.argv

function printLine(text: unknown): void {
  writeSync(1, `${String(text)}\n`)
}

interface Bindable {
  bind: (address: string) => Promise<string>
}

async function bindSocket<S extends Bindable>(socket: S): Promise<S> {
  printLine(`bound ${await socket.bind(address)}`)
  return socket
}

function connectSocket<S extends { connect: (address: string) => void }>(socket: S): S {
  socket.connect(address)
  return socket
}

async function send(socket: { send: (text: string) => Promise<void> }): Promise<void> {
  for (let index = 0; ; index++) await socket.send(`${process.pid} ${index}`)
}

/** Prints only the start of each message, because those that fill buffers are long. */
async function print(socket: AsyncIterable<Buffer[]>): Promise<void> {
  for await (const [frame] of socket) printLine(String(frame?.subarray(0, 40)).trimEnd())
}

const peers: Record<string, () => Promise<void>> = {
  push: () => send(connectSocket(new Push())),
  pull: async () => print(await bindSocket(new Pull({ receiveHighWaterMark: 10 }))),

  /** Pauses after 20 messages, so that a faster sender must wait. */
  slow: async () => {
    let count = 0
    for await (const [frame] of connectSocket(new Pull({ receiveHighWaterMark: 10 }))) {
      printLine(String(frame?.subarray(0, 40)).trimEnd())
      if (++count % 20 === 0) await new Promise((resolve) => setTimeout(resolve, Number(pause)))
    }
  },

  req: async () => {
    const request = connectSocket(new Request())
    for (let index = 0; ; index++) {
      await request.send(`${process.pid} ${index}`)
      printLine(String(await request.receive()))
    }
  },

  rep: async () => {
    const reply = await bindSocket(new Reply())
    for await (const [question] of reply) {
      printLine(String(question))
      if (String(question).startsWith('never')) await new Promise((resolve) => setTimeout(resolve, 2 ** 30))
      await reply.send(`answer to ${String(question)}`)
    }
  },

  dealer: async () => {
    const dealer = connectSocket(new Dealer({ receiveHighWaterMark: 10 }))
    await dealer.send('hello')
    await print(dealer)
  },

  router: async () => {
    const router = await bindSocket(new Router())
    for await (const [from, text] of router) {
      printLine(String(text?.subarray(0, 40)).trimEnd())
      await router.send([from ?? null, text?.subarray(0, 40) ?? null])
    }
  },

  pub: async () => send(await bindSocket(new Publisher())),

  sub: async () => {
    const subscriber = connectSocket(new Subscriber({ receiveHighWaterMark: 10 }))
    subscriber.subscribe()
    await print(subscriber)
  },
}

await peers[type]?.()
