import assert from 'node:assert/strict'
import { enableJoining } from '../../src/direct.ts'
import { Dealer, Router } from '../../src/index.ts'
import { describePatched, isPatched } from '../helpers/patched.ts'
import { Random, SEED } from '../helpers/random.ts'
import { chooseRounds } from '../helpers/rounds.ts'

/** Returns a message that is joined, a message of two frames, or the empty message that wakes libzmq. */
function createMessage(random: Random, index: number): string[] {
  if (random.chance(2)) return ['']
  if (random.chance(2)) return [random.pick('', 'head'), random.pick('', `${index}`)]
  return [`${index} `.padEnd(random.chance(3) ? random.pick(4000, 8191, 8192) : 1, 'x').concat('\n')]
}

describe('enableJoining', () => {
  it('returns whether libzmq can join messages', () => {
    using dealer = new Dealer()
    assert.equal(enableJoining(dealer), isPatched)
  })
})

describePatched('a socket that joins messages', () => {
  let sender: Dealer
  let receiver: Router
  let address: string
  beforeEach(async () => {
    sender = new Dealer({ sendHighWaterMark: 0 })
    receiver = new Router()
    enableJoining(sender)
    address = await receiver.bind('tcp://127.0.0.1:*')
  })
  afterEach(() => {
    sender.close()
    receiver.close()
  })

  const receive = async (): Promise<string[]> => (await receiver.receive()).slice(1).map(String)

  /** Connects, and starts the timer during which libzmq holds messages. */
  async function beginHolding(): Promise<void> {
    sender.connect(address)
    sender.trySend('first')
    assert.deepEqual(await receive(), ['first'])
  }

  it('puts at most 64 queued messages into a frame', async () => {
    sender.connect(address)
    for (let count = 0; count < 1000; count++) sender.trySend('x')
    const sizes: number[] = []
    for (let total = 0; total < 1000; total += sizes.at(-1) ?? 0) sizes.push(String(await receive()).length)
    assert(Math.max(...sizes) <= 64 && sizes.length < 1000, String(sizes))
  })

  it('sends the messages that it holds although nothing follows them', async () => {
    await beginHolding()
    for (let round = 0; round < 20; round++) {
      sender.trySend(`${round}`)
      assert.deepEqual(await receive(), [`${round}`])
    }
  })

  for (const ending of ['close', 'end'] as const)
    it(`delivers the messages that it holds at ${ending}`, async () => {
      await beginHolding()
      for (const each of 'abc') sender.trySend(each)
      await sender[ending]()
      let text = ''
      while (text.length < 3) text += String(await receive())
      assert.equal(text, 'abc')
    })

  it('keeps the order and the other messages, sends no empty message, and exceeds no frame of 16 KiB', async () => {
    const random = new Random(SEED)
    sender.connect(address)
    for (let round = 0; round < chooseRounds(10, 100); round++) {
      const sent = Array.from({ length: 1 + random.below(300) }, (_, index) => createMessage(random, index))
      for (const each of sent) assert(sender.trySend(each))

      const expected = sent.filter((each) => each.length > 1 || each[0] !== '')
      const received: string[][] = []
      while (received.length < expected.length) {
        const [first = '', ...others] = await receive()
        assert(first.length <= 16_384)
        if (others.length > 0) received.push([first, ...others])
        else received.push(...first.split(/(?<=\n)/).map((line) => [line]))
      }
      assert.deepEqual(received, expected)
    }
  })
})
