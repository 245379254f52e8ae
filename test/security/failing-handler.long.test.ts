import assert from 'node:assert/strict'
import { curveClient } from '../../src/index.ts'
import { runCode } from '../helpers/child.ts'
import { ada, assertGreeted, guest, Scene, service, statusAt } from './scene.ts'

const WARNING = 'every handshake has failed for 20 s'

describe('a handler that keeps throwing for a client', () => {
  let scene: Scene
  beforeEach(() => {
    scene = new Scene()
  })
  afterEach(() => scene.close())

  it('is called at most every few seconds, and the client warns once and keeps its messages', async function () {
    this.timeout(120_000)
    const callTimes: number[] = []
    let isDown = true
    const { server, address } = await scene.serve({
      allow: '*',
      handler: ({ userId }) => {
        if (userId === ada.publicKey) callTimes.push(performance.now())
        if (isDown && userId !== guest.publicKey) throw new Error('no such customer')
        return { status: 200 }
      },
    })
    const listening = scene.push({ reconnectInterval: 100 })
    curveClient(listening, { serverKey: service.publicKey, certificate: ada })
    listening.events.on('handshake:error:other', () => {})
    listening.connect(address)
    await listening.send('hello')
    const withoutEvents = (env: NodeJS.ProcessEnv) =>
      runCode(
        `import { curveClient, Push } from '$src/index.ts'
        const client = new Push({ linger: 0 })
        curveClient(client, { serverKey: ${JSON.stringify(service.publicKey)} })
        client.connect('${address}')
        const timer = setInterval(() => client, 1000)
        process.on('warning', ({ code, message }) => { console.log(code, message); clearInterval(timer) })`,
        { env },
      )
    const children = await Promise.all([
      withoutEvents({}),
      withoutEvents({ CZMQ_PREBUILD: '/nonexistent', CZMQ_EVENT_LOOP: 'poll' }),
    ])
    for (const { stdout } of children)
      assert.ok(stdout.startsWith(`CZMQ_HANDSHAKE ${address}: ${WARNING}`), stdout)
    await scene.warning(new RegExp(WARNING))

    // The backoff allows three calls without a pause, five more while the pause grows, and then one every 5 s
    const duration = (callTimes.at(-1) ?? 0) - (callTimes[0] ?? 0)
    assert.ok(callTimes.length <= 8 + duration / 5000, `${callTimes.length} calls in ${duration} ms`)
    const other = scene.push()
    curveClient(other, { serverKey: service.publicKey, certificate: guest })
    other.events
    other.connect(address)
    assert.equal(await statusAt(other), 200)
    isDown = false
    await assertGreeted(server)
    assert.equal((await scene.messages()).filter((each) => each.includes(WARNING)).length, 1)
  })
})
