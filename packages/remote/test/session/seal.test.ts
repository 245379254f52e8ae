import assert from 'node:assert/strict'
import { Dealer } from 'czmq'
import { toPlainJson } from '../../src/http/plain-json.ts'
import { expose, registerType, Sealed, seal, unregisterType } from '../../src/index.ts'
import { useFixtures } from '../helpers/fixtures.ts'

const LARGE_BYTES = 3 * 2 ** 20

class Picture {
  readonly pixels: Uint8Array

  constructor(pixels: Uint8Array) {
    this.pixels = pixels
  }
}

interface Job {
  picture: Picture
  width: number
  at: Date
}

interface Worker {
  run(job: Sealed<Job>): Sealed<{ picture: Picture; width: bigint }>
}

interface Broker {
  run(kind: string, job: Sealed<Job>): Promise<ReturnType<Worker['run']>>
}

describe('a sealed value', () => {
  const { daemon: start, context } = useFixtures()
  let read = 0

  beforeEach(() => {
    read = 0
    registerType({
      name: 'picture',
      class: Picture,
      encode: ({ pixels }) => pixels,
      decode: (pixels: Uint8Array) => {
        read++
        return new Picture(pixels)
      },
    })
  })
  afterEach(() => void unregisterType('picture'))

  it('passes through intermediaries undecoded, with its attachments, in both directions', async () => {
    const [worker, broker] = [await start(), await start()]
    worker.provide('com.foo.resize', {
      run: (job: Sealed<Job>) => {
        const { picture, width, at } = job.open()
        assert(picture instanceof Picture && at instanceof Date)
        return seal({ picture: new Picture(picture.pixels.slice(0, width)), width: BigInt(width) })
      },
    })
    const inside = context()
    broker.provide('com.foo.jobs', {
      run: (kind: string, job: Sealed<Job>) => {
        assert(job.size > LARGE_BYTES)
        return inside.connect<Worker>(worker.address, kind).run(job)
      },
    })
    const jobs = context().connect<Broker>(broker.address, 'com.foo.jobs')
    const picture = new Picture(new Uint8Array(LARGE_BYTES).fill(7))
    const answer = await jobs.run('com.foo.resize', seal({ picture, width: 5, at: new Date() }))
    assert.equal(read, 1, 'by the worker alone')
    const { picture: small, width } = answer.open()
    assert.deepEqual([Buffer.from(small.pixels), width], [Buffer.alloc(5, 7), 5n])
    assert.notEqual(answer.open(), answer.open())
  })

  it('cannot contain references, and open() throws if its content is malformed', async () => {
    const daemon = await start()
    daemon.provide('com.foo.box', { open: (box: Sealed<unknown>) => box.open(), pass: (box: unknown) => box })
    const box = context().connect<{ open(box: Sealed<unknown>): unknown }>(daemon.address, 'com.foo.box')
    const references = [
      () => 1,
      box,
      expose({ call: () => 1 }),
      (function* () {})(),
      (async function* () {})(),
    ]
    for (const each of references)
      assert.throws(() => seal({ inside: [each] }), /by reference cannot be sealed/)
    assert.throws(() => seal(Symbol('x')), TypeError)
    assert.deepEqual(await box.open(seal(seal([undefined, { $: 1 }]).open())), [undefined, { $: 1 }])
    const inner = await box.open(seal(seal({ x: new Map([[1, 2]]) })))
    assert(inner instanceof Sealed)
    assert.deepEqual(inner.open(), { x: new Map([[1, 2]]) })
    using dishonest = new Dealer({ linger: 0 })
    dishonest.connect(daemon.address)
    await dishonest.send(['', 'HELLO', '{"version":"2.0"}'])
    await dishonest.receive()
    const ask = async (method: string, v: unknown, ...frames: string[]): Promise<string> => {
      const args = [{ $: 'sealed', v }]
      const header = { id: 1, interface: 'com.foo.box', method, args, ack: 1 }
      await dishonest.send(['', 'CALL', JSON.stringify(header), ...frames])
      return String((await dishonest.receive())[2])
    }
    assert.match(await ask('open', [0], '{'), /"code":4,"error":"The sealed value is not JSON/)
    assert.match(
      await ask('open', [0], '{"$":"ref","v":{"function":1}}'),
      /"code":4,.*cannot contain references/,
    )
    assert.match(await ask('open', [0], '{"$":"bin","v":[0,"Buffer"]}'), /"code":4,.*no attachment 0/)
    assert.match(await ask('open', []), /"code":4,"error":"A sealed value is missing/)
    assert.match(await ask('open', [3], '1'), /"code":4,.*no attachment 3/)
    assert.match(await ask('pass', [0], '{'), /"code":0/, 'who passes it on does not care')
  })

  it('converts to the plain JSON of its content', async () => {
    const sealed = seal({ at: new Date(0), bytes: new Uint8Array([1, 2]), list: [1n] })
    assert.equal(toPlainJson([sealed]), '[{"at":"1970-01-01T00:00:00.000Z","bytes":"AQI=","list":["1"]}]')
    const bytes = new Uint8Array([1, 2])
    const all = [bytes, new Map([[1, bytes]]), 1n, new Date(0), seal(bytes), null, undefined]
    assert.equal(toPlainJson(all.map(seal)), toPlainJson([...all.slice(0, 4), bytes, null, null]))
    assert.equal(toPlainJson(seal(bytes)), '"AQI="')
    const daemon = await start()
    daemon.provide('com.foo.box', { get: () => seal({ x: [1] }), bytes: () => seal(bytes) })
    const options = { version: '1.0' } as const
    const old = context().connect<{ get(): unknown; bytes(): unknown }>(
      daemon.address,
      'com.foo.box',
      options,
    )
    assert.deepEqual(await old.get(), { x: [1] })
    assert.deepEqual(await old.bytes(), Buffer.from(bytes))
  })

  it('is not affected by modifying the result of an earlier open()', () => {
    const original = { small: Buffer.alloc(1), large: new Uint8Array(2 ** 16), buffer: Buffer.alloc(2 ** 16) }
    const sealed = seal(original)
    for (const each of Object.values(sealed.open())) each.fill(7)
    for (const value of [original, sealed.open()])
      assert.deepEqual(
        Object.values(value).map((each) => each[0]),
        [0, 0, 0],
      )
  })
})
