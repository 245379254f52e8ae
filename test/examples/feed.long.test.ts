import assert from 'node:assert/strict'
import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { createInterface } from 'node:readline'
import { setTimeout } from 'node:timers/promises'
import { isDeepStrictEqual } from 'node:util'
import { Authenticator, Certificate, curveClient, curveServer, type Socket } from 'czmq'
import { Feed, type FeedOptions } from '../../examples/feed/feed.ts'
import { type FollowOptions, follow } from '../../examples/feed/follow.ts'
import { itWith } from '../helpers/describe-with.ts'
import { Forwarder, mapChunks } from '../helpers/forwarder.ts'
import { Random, SEED } from '../helpers/random.ts'
import { until } from '../helpers/until.ts'
import { exampleFile } from './pipeline-process.ts'

const ANY = 'tcp://127.0.0.1:*'
const PYTHON = '/usr/bin/python3'
const hasPyzmq = spawnSync(PYTHON, ['-c', 'import zmq']).status === 0
/** A subscription to the first topic also matches the second. */
const TOPICS = ['wind', 'windmill', 'é "%s'] as const

type State = Map<string, unknown>

/** A publisher behind links that can fail, and a model of its state. */
class Scene {
  readonly links = [new Forwarder(), new Forwarder()] as const
  addresses: [string, string] = ['', '']
  readonly #options: FeedOptions
  #feed: Feed | undefined
  #running: Promise<void> | undefined
  #states = new Map<string, State>()

  constructor(options: FeedOptions = {}) {
    this.#options = { heartbeat: 20, ...options }
  }

  async start(): Promise<this> {
    this.addresses = [await this.links[0].start(), await this.links[1].start()]
    await this.restart()
    return this
  }

  /** Replaces the publisher. `fill` sets the first state of the new one. */
  async restart(fill?: () => void): Promise<void> {
    this.#feed?.close()
    this.#feed = new Feed(this.#options)
    this.#states = new Map()
    for (const link of this.links) link.backends = []
    fill?.()
    await this.#running
    const [changes, snapshots] = await this.#feed.bind(ANY, ANY)
    this.links[0].backends = [changes]
    this.links[1].backends = [snapshots]
    this.#running = this.#feed.run()
  }

  stateOf(topic: string): State {
    return this.#states.getOrInsert(topic, new Map())
  }

  set(topic: string, key: string, value: unknown): void {
    this.#feed?.set(topic, key, value)
    if (value === undefined) this.stateOf(topic).delete(key)
    else this.stateOf(topic).set(key, value)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#feed?.close()
    await this.#running
    for (const link of this.links) link.close()
  }
}

/** A subscriber that keeps its own copy from the updates, and can stall. */
class Follower {
  readonly topic: string
  readonly types: string[] = []
  copy: State | null = null
  stall: Promise<unknown> | undefined
  onUpdate: ((copy: State) => void) | undefined
  readonly #scene: Scene
  readonly #stop = new AbortController()
  readonly #running: Promise<void>

  constructor(scene: Scene, topic: string, options: Partial<FollowOptions> = {}) {
    this.#scene = scene
    this.topic = topic
    this.#running = this.#run({ addresses: scene.addresses, timeout: 60_000, ...options })
  }

  async #run(options: FollowOptions): Promise<void> {
    for await (const update of follow(this.topic, { ...options, signal: this.#stop.signal })) {
      this.types.push(update.type)
      if (update.type === 'silence') this.copy = null
      else if (update.type === 'snapshot') this.copy = new Map(update.values)
      else for (const key of update.keys) this.#copyKey(key, update.values)
      if (this.copy) this.onUpdate?.(this.copy)
      await this.stall
    }
  }

  #copyKey(key: string, values: ReadonlyMap<string, unknown>): void {
    if (values.has(key)) this.copy?.set(key, values.get(key))
    else this.copy?.delete(key)
  }

  async catchUp(): Promise<void> {
    const isEqual = () => isDeepStrictEqual(this.copy, this.#scene.stateOf(this.topic))
    await Promise.race([this.#running, until(isEqual, { interval: 20 })])
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#stop.abort()
    await this.#running
  }
}

const describeState = (state: State): string => JSON.stringify([...state].sort())

/** Changes the state between random failures. Returns when the links work again. */
async function runScript(scene: Scene, random: Random, stall: () => void, onSet?: (topic: string) => void) {
  const change = (count: number): void => {
    for (let left = count; left > 0; left--) {
      const topic = random.pick(...TOPICS)
      const value = random.pick<unknown>(undefined, null, '', random.next(), { list: [random.next(), '\n"'] })
      scene.set(topic, random.pick('', '__proto__', `key ${random.below(12)}`, `é${random.below(3)}`), value)
      onSet?.(topic)
    }
  }

  for (let step = 0; step < 25; step++) {
    const link = random.pick(...scene.links)
    await random.pick<() => unknown>(
      () => link.cut(),
      () => link.restore(),
      () => link.restore(),
      () => link.reset(),
      () => random.chance(30) && link.silence(),
      () => random.chance(50) && scene.restart(() => change(random.below(30))),
      () => change(random.chance(30) ? 4000 : 40),
      stall,
    )()
    change(random.below(4))
    await setTimeout(random.below(40))
  }
  for (const link of scene.links) link.restore()
}

describe('the feed example', function () {
  this.timeout(180_000)

  it('gives subscribers only states that the publisher has had, and at last its current one', async () => {
    const random = new Random(SEED)
    await using scene = await new Scene().start()
    await using stack = new AsyncDisposableStack()
    const history = new Set(TOPICS.map((topic) => `${topic} []`))
    const followers = TOPICS.map((topic) => stack.use(new Follower(scene, topic, { timeout: 400 })))
    for (const each of followers)
      each.onUpdate = (copy) => assert.ok(history.has(`${each.topic} ${describeState(copy)}`))
    const record = (topic: string) => history.add(`${topic} ${describeState(scene.stateOf(topic))}`)
    const stall = (): void => {
      for (const each of followers) if (random.chance(40)) each.stall = setTimeout(300)
    }

    for (let round = 0; round < 8; round++) {
      await runScript(scene, random, stall, record)
      await Promise.all(followers.map((each) => each.catchUp()))
    }
  })

  it('gives a late subscriber 300,000 keys with CURVE, and then only the changes', async () => {
    using _authenticator = new Authenticator()
    const [own, reader] = [Certificate.generate(), Certificate.generate()]
    await using scene = await new Scene({
      secure: (socket) => void curveServer(socket, { certificate: own, allow: [reader.publicKey] }),
    }).start()
    for (let key = 0; key < 300_000; key++) scene.set('wind', `key ${key}`, 'x'.repeat(250))
    const serverKey = own.publicKey
    const secure = (socket: Socket) => curveClient(socket, { serverKey, certificate: reader })

    await using late = new Follower(scene, 'wind', { secure })
    await late.catchUp()
    scene.set('windmill', 'key 1', 1)
    scene.set('wind', 'key 2', undefined)
    await late.catchUp()
    assert.deepEqual(late.types, ['snapshot', 'change'])

    const asStranger = (socket: Socket): void => {
      curveClient(socket, { serverKey })
      // A listener replaces the warning
      socket.events.on('handshake:error:auth', () => undefined)
    }
    const stranger = follow('wind', { addresses: scene.addresses, secure: asStranger })
    await assert.rejects(stranger.next(), { code: 'EACCES' })
  })

  it('does not take a part of a snapshot for the whole', async () => {
    await using scene = await new Scene().start()
    for (let key = 0; key < 10_000; key++) scene.set('wind', `key ${key}`, 'x'.repeat(100))
    const [, link] = scene.links
    let bytes = 0
    const cutOnce = (chunk: Buffer): Buffer => {
      if (bytes < 500_000 && bytes + chunk.length >= 500_000) link.reset()
      bytes += chunk.length
      return chunk
    }
    link.through = () => mapChunks(cutOnce)

    await using late = new Follower(scene, 'wind', { timeout: 1000 })
    late.onUpdate = (copy) => assert.equal(copy.size, 10_000)
    await late.catchUp()
    assert.equal(late.types[0], 'silence')
  })

  it('notices a missed last change, and a restart at the same number', async () => {
    await using scene = await new Scene().start()
    scene.set('wind', 'price', 'old')
    await using reader = new Follower(scene, 'wind')
    await reader.catchUp()
    scene.links[0].cut()
    scene.set('wind', 'price', 'new')
    scene.links[0].restore()
    await reader.catchUp()

    await scene.restart(() => {
      for (const key of ['a', 'b']) scene.set('wind', key, 1)
    })
    await reader.catchUp()
    assert.deepEqual(reader.types, ['snapshot', 'snapshot', 'snapshot'])
  })

  it('gives a slow subscriber the current value, instead of each old one', async () => {
    await using scene = await new Scene().start()
    await using slow = new Follower(scene, 'wind')
    await slow.catchUp()
    slow.onUpdate = () => {
      slow.stall = setTimeout(100)
    }
    for (let price = 0; price < 900; price++) scene.set('wind', 'price', price)
    await slow.catchUp()
    assert.ok(slow.types.length < 100, `${slow.types.length} updates`)
    assert.equal(slow.types.lastIndexOf('snapshot'), 0)
  })

  it('recovers a subscriber that has stalled until its queue was full', async () => {
    await using scene = await new Scene().start()
    await using reader = new Follower(scene, 'wind')
    const { promise, resolve } = Promise.withResolvers<void>()
    reader.stall = promise
    await reader.catchUp()
    for (let key = 0; key < 300_000; key++) {
      scene.set('wind', `key ${key}`, key)
      if (key % 900 === 0) await setTimeout(1)
    }
    resolve()
    await reader.catchUp()
    assert.ok(reader.types.lastIndexOf('snapshot') > 0)
  })

  itWith('python3-zmq', hasPyzmq)('is followed by the subscriber in Python', async () => {
    const random = new Random(SEED + 1)
    await using scene = await new Scene().start()
    const topic = TOPICS[0]
    const history = new Set(['[]'])
    using python = spawn(PYTHON, [exampleFile('feed/subscriber.py'), topic, ...scene.addresses])
    const states: string[] = []
    createInterface(python.stdout).on('line', (line) => {
      states.push(describeState(new Map(Object.entries(JSON.parse(line)))))
    })
    const catchUp = () => until(() => states.at(-1) === describeState(scene.stateOf(topic)))

    await catchUp()
    for (let round = 0; round < 3; round++) {
      await runScript(
        scene,
        random,
        () => undefined,
        () => history.add(describeState(scene.stateOf(topic))),
      )
      await catchUp()
    }
    python.kill()
    await once(python, 'close')
    assert.ok(states.every((each) => history.has(each)))
  })
})
