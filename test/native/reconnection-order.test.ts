import assert from 'node:assert/strict'
import { Dealer, Pull, Push, Router } from '../../src/index.ts'
import { Forwarder, mapChunks } from '../helpers/forwarder.ts'
import { describePatched } from '../helpers/patched.ts'
import { until } from '../helpers/until.ts'
import { closeAll, freeAddress, join, open, upTo } from '../sockets/ends.ts'

/** Resolves once the context's I/O thread has done what it had begun, such as ending a pipe. */
async function passIoThread(): Promise<void> {
  const [pull, push] = [open(new Pull()), open(new Push())]
  await join(pull, push)
  await push.send('')
  await pull.receive()
}

/** Returns the last frames of all queued messages. */
async function takeAll(receiver: Pull | Dealer | Router): Promise<string[]> {
  await passIoThread()
  await receiver.waitForPeers(1)
  const received: string[] = []
  for (let frames = receiver.tryReceive(); frames; frames = receiver.tryReceive())
    received.push(String(frames.at(-1)))
  return received
}

describePatched('a bound receiver that is behind', () => {
  afterEach(closeAll)

  for (const [Sender, Receiver] of [
    [Push, Pull],
    [Dealer, Dealer],
  ] as const)
    it(`gets the messages of a ${Sender.name} in order, across three resets`, async () => {
      const [receiver, sender] = [open(new Receiver()), open(new Sender({ reconnectInterval: 5 }))]
      const forwarder = new Forwarder(await receiver.bind(freeAddress('tcp')))
      let passed = ''
      forwarder.through = () =>
        mapChunks((chunk) => {
          passed += chunk
          return chunk
        })
      const lines = upTo(20).map((index) => `line ${index}.`)

      try {
        sender.connect(await forwarder.start())
        for (const round of upTo(4)) {
          forwarder.reset()
          await until(() => sender.peers[0]?.id === round + 1)
          const batch = lines.slice(round * 5, round * 5 + 5)
          await sender.sendMany(batch.map((line) => ['topic', line]))
          await until(() => passed.includes(String(batch.at(-1))))
        }
        assert.deepEqual(await takeAll(receiver), lines)
      } finally {
        forwarder.close()
      }
    })

  /** Connects a sender, and lets it queue three messages at the receiver. */
  async function queue(address: string, text: string): Promise<Dealer> {
    const sender = open(new Dealer())
    sender.connect(address)
    await sender.waitForPeers(1)
    await sender.sendMany(Array(3).fill(text))
    await passIoThread()
    return sender
  }

  it('still gives an older connection its turns', async () => {
    const receiver = open(new Dealer())
    const address = await receiver.bind(freeAddress('tcp'))
    await queue(address, 'stays')
    await (await queue(address, 'left')).end()
    await until(() => receiver.peers.length === 1)
    assert.deepEqual((await takeAll(receiver)).slice(0, 4).sort(), ['left', 'left', 'stays', 'stays'])
  })

  it('does not make a new client of a Router wait for one that has left', async () => {
    const server = open(new Router())
    const address = await server.bind(freeAddress('tcp'))
    await (await queue(address, 'left')).end()
    await queue(address, 'new')
    assert.ok((await takeAll(server)).slice(0, 3).includes('new'))
  })
})
