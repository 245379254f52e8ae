// Jobs with sockets. Both ends are in one process, unless one of them is the command `czmq`.

import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { promisify } from 'node:util'
import type { Push } from 'czmq'
import { ANY_PORT, type Job, load, range, type Trial } from './job.ts'

const SUBSCRIBERS = 10

async function countMessages(messages: AsyncIterable<unknown>, most = Infinity): Promise<number> {
  let count = 0
  for await (const _ of messages) if (++count === most) break
  return count
}

/** Returns a job that measures a pipeline from `bind` until its receiver has seen the end. */
function pipeline(send: (sender: Push, lines: string[]) => Promise<unknown>): Job {
  return {
    sizes: [100, 150_000],
    async run({ root, size, measure }) {
      const { Pull, Push } = await load(root, 'dist/index.js')
      const lines = range(size).map((number) => `line ${number} of a log`)
      await measure(async () => {
        const [sender, receiver] = [new Push(), new Pull({ senders: 1 })]
        receiver.connect(await sender.bind(ANY_PORT))
        const sending = send(sender, lines).then(() => sender.end())
        const [count] = await Promise.all([countMessages(receiver), sending])
        assert.equal(count, size)
      })
    },
  }
}

async function publishBurst({ root, size, measure }: Trial): Promise<void> {
  const { Publisher, Subscriber } = await load(root, 'dist/index.js')
  const publisher = new Publisher({ sendHighWaterMark: size })
  const address = await publisher.bind(ANY_PORT)
  const counts = range(SUBSCRIBERS).map(() => {
    const subscriber = new Subscriber()
    subscriber.subscribe()
    subscriber.connect(address)
    return countMessages(subscriber, size).finally(() => subscriber.close())
  })
  await publisher.waitForPeers(SUBSCRIBERS)

  await measure(async () => {
    for (const number of range(size)) await publisher.send(['price', String(number)])
    await publisher.end()
    for (const count of await Promise.all(counts)) assert.equal(count, size)
  })
}

async function rebind({ root, size, measure }: Trial): Promise<void> {
  const { Pull, Push } = await load(root, 'dist/index.js')
  using receiver = new Pull()
  await measure(async () => {
    for (const number of range(size)) {
      const address = await receiver.bind(ANY_PORT)
      using sender = new Push()
      sender.connect(address)
      await sender.send(String(number))
      assert.equal(String(await receiver.receive()), String(number))
      await receiver.unbind(address)
    }
  })
}

async function pushLines({ root, size, measure }: Trial): Promise<void> {
  const { Pull } = await load(root, 'dist/index.js')
  const receiver = new Pull({ senders: 1 })
  const command = [process.execPath, join(root, 'dist/cli.js'), 'push', await receiver.bind(ANY_PORT)]
  await measure(async () => {
    const pushing = promisify(execFile)('sh', ['-c', `seq ${size} | "$@"`, '-', ...command])
    const [count] = await Promise.all([countMessages(receiver), pushing])
    assert.equal(count, size)
  })
}

export const SOCKET_JOBS: Record<string, Job> = {
  'a pipeline with `send`, messages': pipeline(async (sender, lines) => {
    for (const line of lines) await sender.send(line)
  }),
  '`sendMany` of an array, messages': pipeline((sender, lines) => sender.sendMany(lines)),
  '`sendMany` of a stream, messages': pipeline((sender, lines) => sender.sendMany(Readable.from(lines))),
  'a burst to 10 subscribers and `end`, messages': { sizes: [100, 15_000], run: publishBurst },
  '`bind`, a message and `unbind`, times': { sizes: [3, 200], run: rebind },
  '`czmq push`, lines': { sizes: [100, 200_000], run: pushLines },
}
