import assert from 'node:assert/strict'
import { Dealer, Publisher, Pull, Push, Subscriber, XPublisher } from '../../src/index.ts'
import { runCode } from '../helpers/child.ts'
import { describePatched } from '../helpers/patched.ts'
import { freePort } from '../helpers/port.ts'
import { until } from '../helpers/until.ts'
import { closeAll, freeAddress, join, nextEvent, open, upTo } from '../sockets/ends.ts'

describePatched('conflate, after a sender has left,', () => {
  afterEach(closeAll)

  /** Sends messages, closes the sender, and waits until the receiver has noticed that. */
  async function sendAndLeave(
    sender: Push | Dealer | XPublisher,
    receiver: Pull | Dealer | Subscriber,
    messages: string[][],
  ) {
    const left = nextEvent(receiver, 'disconnect')
    await sender.sendMany(messages)
    sender.close()
    await left
    await passIoThread()
  }

  /** Waits until the context's I/O thread has done what it had begun, such as ending a pipe. */
  async function passIoThread(): Promise<void> {
    const [pull, push] = [open(new Pull()), open(new Push())]
    await join(pull, push)
    await push.send('')
    await pull.receive()
  }

  for (const [Sender, Receiver] of [
    [Push, Pull],
    [Dealer, Dealer],
  ] as const)
    for (const transport of ['tcp', 'ipc'] as const)
      it(`keeps the whole last message for a bound ${Receiver.name} over ${transport}`, async () => {
        const receiver = open(new Receiver({ conflate: true }))
        const sender = open(new Sender())
        await join(receiver, sender, transport)
        await sendAndLeave(sender, receiver, [
          ['job', '50%'],
          ['job', 'finished'],
        ])
        assert.equal(String(receiver.tryReceive()), 'job,finished')
        assert.equal(receiver.tryReceive(), null)
      })

  it('keeps the last message for a bound Subscriber', async () => {
    const reader = open(new Subscriber({ conflate: true }))
    const feed = open(new XPublisher())
    reader.subscribe()
    await join(reader, feed)
    await feed.receive()
    await sendAndLeave(feed, reader, [['old'], ['last']])
    assert.equal(String(reader.tryReceive()), 'last')
  })

  it('keeps the last message with immediate, for a socket that connects', async () => {
    const display = open(new Pull({ conflate: true, immediate: true }))
    const job = open(new Push())
    await join(job, display)
    await sendAndLeave(job, display, [['50%'], ['finished']])
    assert.equal(String(display.tryReceive()), 'finished')
  })

  it('drops that message when the next peer connects', async () => {
    const display = open(new Pull({ conflate: true }))
    const [before, after] = [open(new Push()), open(new Push())]
    const address = await join(display, before)
    await sendAndLeave(before, display, [['stale']])
    assert.equal(display.readable, true)

    after.connect(address)
    await sendAndLeave(after, display, [['new']])
    assert.deepEqual([String(display.tryReceive()), display.tryReceive()], ['new', null])
  })

  it('keeps the last message over inproc', async () => {
    const display = open(new Pull({ conflate: true }))
    const job = open(new Push({ conflate: true }))
    const address = await display.bind(freeAddress('inproc'))
    job.connect(address)
    await job.sendMany(['50%', 'finished'])
    job.disconnect(address)
    await until(() => display.readable)
    assert.equal(String(display.tryReceive()), 'finished')
  })
})

describePatched('a sender with conflate that closes', () => {
  afterEach(closeAll)

  for (const [Sender, Receiver] of [
    [Push, Pull],
    [Dealer, Dealer],
    [Publisher, Subscriber],
  ] as const)
    it(`delivers its last value to a connected ${Receiver.name}`, async () => {
      const display = open(new Receiver())
      if (display instanceof Subscriber) display.subscribe()
      const address = await display.bind(freeAddress('tcp'))
      for (const job of upTo(20)) {
        const status = new Sender({ conflate: true })
        status.connect(address)
        await status.waitForPeers(1)
        status.trySend(`${job} done`)
        status.close()
        assert.equal(String(await display.receive()), `${job} done`)
      }
    })

  for (const transport of ['tcp', 'ipc'] as const)
    it(`delivers it over a new ${transport} connection`, async () => {
      const display = open(new Pull())
      const address = await display.bind(freeAddress(transport))
      for (const job of upTo(20)) {
        const status = new Push({ conflate: true })
        status.connect(address)
        status.trySend(`${job} done`)
        status.close()
        assert.equal(String(await display.receive()), `${job} done`)
      }
    })

  it('exits with 0, in silence, if its peer is absent', async () => {
    const outcome = await runCode(`import { Push } from '$src/index.ts'
      const camera = new Push({ conflate: true })
      camera.connect('tcp://127.0.0.1:${await freePort('tcp')}')
      await camera.send('frame')`)
    assert.deepEqual([outcome.code, outcome.stderr], [0, ''])
  })
})
