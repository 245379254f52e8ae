/**
 * A peer that is stopped and killed: `fault-peer <type> <address>`. It prints `bound <address>` if it binds,
 * and then each message. Messages contain their source and a sequence number.
 */
import { writeSync } from 'node:fs'
import { Dealer, Publisher, Pull, Push, Reply, Request, Router, Subscriber } from '../../../../src/index.ts'

const [, , type = '', address = '', pause = '5'] = process.argv

function say(text: unknown): void {
  writeSync(1, `${String(text)}\n`)
}

interface Bindable {
  bind: (address: string) => Promise<string>
}

async function bound<S extends Bindable>(socket: S): Promise<S> {
  say(`bound ${await socket.bind(address)}`)
  return socket
}

function connected<S extends { connect: (address: string) => void }>(socket: S): S {
  socket.connect(address)
  return socket
}

async function send(socket: { send: (text: string) => Promise<void> }): Promise<void> {
  for (let index = 0; ; index++) await socket.send(`${process.pid} ${index}`)
}

/** Prints only the start of each message, because those that fill buffers are long. */
async function print(socket: AsyncIterable<Buffer[]>): Promise<void> {
  for await (const [frame] of socket) say(String(frame?.subarray(0, 40)).trimEnd())
}

const peers: Record<string, () => Promise<void>> = {
  push: () => send(connected(new Push())),
  pull: async () => print(await bound(new Pull({ receiveHighWaterMark: 10 }))),

  /** Pauses after 20 messages, so that a faster sender must wait. */
  slow: async () => {
    let count = 0
    for await (const [frame] of connected(new Pull({ receiveHighWaterMark: 10 }))) {
      say(String(frame?.subarray(0, 40)).trimEnd())
      if (++count % 20 === 0) await new Promise((resolve) => setTimeout(resolve, Number(pause)))
    }
  },

  req: async () => {
    const request = connected(new Request())
    for (let index = 0; ; index++) {
      await request.send(`${process.pid} ${index}`)
      say(String(await request.receive()))
    }
  },

  rep: async () => {
    const reply = await bound(new Reply())
    for await (const [question] of reply) {
      say(String(question))
      if (String(question).startsWith('never')) await new Promise((resolve) => setTimeout(resolve, 2 ** 30))
      await reply.send(`answer to ${String(question)}`)
    }
  },

  dealer: async () => {
    const dealer = connected(new Dealer({ receiveHighWaterMark: 10 }))
    await dealer.send('hello')
    await print(dealer)
  },

  router: async () => {
    const router = await bound(new Router())
    for await (const [from, text] of router) {
      say(String(text?.subarray(0, 40)).trimEnd())
      await router.send([from ?? null, text?.subarray(0, 40) ?? null])
    }
  },

  pub: async () => send(await bound(new Publisher())),

  sub: async () => {
    const subscriber = connected(new Subscriber({ receiveHighWaterMark: 10 }))
    subscriber.subscribe()
    await print(subscriber)
  },
}

await peers[type]?.()
