// The sender's side of a pipeline's end: which calls mark it, and how a failure travels upstream.

import assert from 'node:assert/strict'
import { PassThrough, Readable } from 'node:stream'
import { finished, pipeline } from 'node:stream/promises'
import { Pull, Push, toWritable, writableStream } from '../../src/index.ts'
import { absentPeer } from '../helpers/absent.ts'
import { describePatched } from '../helpers/patched.ts'
import { freePort } from '../helpers/port.ts'
import { until } from '../helpers/until.ts'
import { closeAll, join, open, transports } from './ends.ts'

const RESET = { code: 'ECONNRESET' }

/** Each writes its input to a socket, through a stream with `autoClose`. */
const WRITERS: Record<string, (input: AsyncIterable<string>, push: Push) => Promise<void>> = {
  toWritable: (input, push) => pipeline(Readable.from(input), toWritable(push, { autoClose: true })),
  writableStream: (input, push) =>
    ReadableStream.from(input).pipeTo(writableStream(push, { autoClose: true })),
}

/** More than the queues and one event loop iteration take. */
const TASKS = Array.from({ length: 5000 }, () => 'task')

/** Each starts to send the tasks, and rejects once `end` refuses one. */
const UNFINISHED: Record<string, (push: Push) => Promise<unknown>> = {
  'an array': (push) => push.sendMany(TASKS),
  'an async iterable': (push) => push.sendMany(Readable.from(TASKS)),
  'a stream'(push) {
    const stream = toWritable(push)
    for (const task of TASKS) stream.write(task)
    return finished(stream)
  },
}

async function sendAll(input: AsyncIterable<string>, push: Push): Promise<void> {
  await push.sendMany(input)
}

async function* generateTask(failure?: Error): AsyncGenerator<string> {
  yield 'task'
  if (failure) throw failure
}

describePatched('the mark of a Push', () => {
  afterEach(closeAll)

  for (const transport of transports) {
    it(`is not sent by disconnect, over ${transport}`, async () => {
      const [pull, push] = [open(new Pull({ senders: 1 })), open(new Push())]
      const address = await join(pull, push, transport)
      await pull.waitForPeers(1)
      push.disconnect(address)
      await push.end()
      await assert.rejects(Array.fromAsync(pull), RESET)
    })

    it(`fails send and end if a counting receiver leaves before it, over ${transport}`, async () => {
      const [pull, push] = [open(new Pull({ senders: 1 })), open(new Push())]
      await join(pull, push, transport)
      await push.send('task')
      await pull.receive()
      pull.close()
      const sendForever = async (): Promise<void> => {
        for (;;) await push.send('task')
      }
      await assert.rejects(sendForever(), {
        ...RESET,
        message: /a receiver with the option senders has left/,
      })
      await assert.rejects(push.end(), RESET)
    })
  }

  for (const [name, start] of Object.entries(UNFINISHED))
    it(`is not sent if end refuses the rest of ${name}`, async () => {
      const [pull, push] = [open(new Pull({ senders: 1 })), open(new Push())]
      await join(pull, push, 'inproc')
      const receiving = assert.rejects(Array.fromAsync(pull), RESET)
      await Promise.all([assert.rejects(start(push), { code: 'EBADF' }), push.end(), receiving])
    })

  for (const [name, write] of Object.entries({ ...WRITERS, sendMany: sendAll }))
    it(`is not sent while ${name} waits for its source`, async () => {
      const [pull, push] = [open(new Pull({ senders: 1 })), open(new Push())]
      await join(pull, push)
      const source = new PassThrough({ objectMode: true })
      const writing = assert.rejects(write(source, push))
      source.write('first')
      await pull.receive()
      await push.end()
      source.end('second')
      const advice = /must also await its sendMany and its streams before it calls end/
      await Promise.all([writing, assert.rejects(Array.fromAsync(pull), { ...RESET, message: advice })])
    })

  it('is sent if the program ends both a stream with autoClose and its socket', async () => {
    const [pull, push] = [open(new Pull({ senders: 1 })), open(new Push())]
    await join(pull, push)
    const stream = toWritable(push, { autoClose: true }).end('task')
    await Promise.all([push.end(), finished(stream)])
    assert.deepEqual((await Array.fromAsync(pull)).map(String), ['task'])
  })

  it('is sent if only the last message of a sendMany or a stream waits', async () => {
    const [pull, push] = [open(new Pull({ senders: 1 })), open(new Push())]
    const address = await push.bind('tcp://127.0.0.1:*')
    toWritable(push).write('first')
    const ending = Promise.all([push.sendMany(['second']), push.end()])
    pull.connect(address)
    assert.deepEqual((await Array.fromAsync(pull)).map(String), ['first', 'second'])
    await ending
  })

  it('is not missed by a receiver that does not count, and leaves at its last message', async () => {
    const [pull, push] = [open(new Pull()), open(new Push())]
    await join(pull, push)
    await push.send('task')
    await pull.receive()
    pull.close()
    await until(() => push.peers.length === 0)
    await push.end()
  })

  it('waits for a receiver that starts later, even without a message', async () => {
    const address = `tcp://127.0.0.1:${await freePort('tcp')}`
    const [pull, push] = [open(new Pull({ senders: 1 })), open(new Push())]
    push.connect(address)
    const ending = push.end()
    await assert.rejects(push.waitForPeers(1, { timeout: 20 }), { message: /0 of 1 peers/ })
    await pull.bind(address)
    assert.deepEqual(await Promise.all([Array.fromAsync(pull), ending]), [[], undefined])
  })

  it('lets end resolve at a timeout, an abort or a close, if only that receiver is missing', async () => {
    const [timed, aborted, closed] = [open(new Push()), open(new Push()), open(new Push())]
    for (const each of [timed, aborted, closed]) await each.bind('tcp://127.0.0.1:*')
    const stop = new AbortController()
    const endings = [aborted.end({ signal: stop.signal }), closed.end()]
    await timed.end({ timeout: 50 })
    stop.abort()
    closed.close()
    await Promise.all(endings)
  })

  for (const [name, write] of Object.entries(WRITERS)) {
    it(`is sent when ${name} finishes`, async () => {
      const [pull, push] = [open(new Pull({ senders: 1 })), open(new Push())]
      await join(pull, push)
      await write(generateTask(), push)
      assert.deepEqual([push.closed, (await Array.fromAsync(pull)).map(String)], [true, ['task']])
    })

    it(`is not sent when ${name} fails`, async () => {
      const [pull, push] = [open(new Pull({ senders: 1 })), open(new Push())]
      await join(pull, push)
      await pull.waitForPeers(1)
      await assert.rejects(write(generateTask(new Error('broken')), push), /broken/)
      await assert.rejects(Array.fromAsync(pull), RESET)
    })

    it(`is awaited by ${name} only for a finite linger`, async () => {
      const push = open(new Push({ linger: 10 }))
      push.connect(absentPeer())
      await write(generateTask(), push)
      assert.ok(push.closed)
    })
  }
})
