import assert from 'node:assert/strict'
import { Context, Dealer, Router } from '../../src/index.ts'
import { createIpcAddresses, endPrograms, start } from './program.ts'

const HEARTBEAT_MS = 400

/** Converts RFC 7 frames to readable strings, such as `\x01` for a command. */
function formatFrames(frames: Buffer[]): string[] {
  return frames.map((each) => each.toString('latin1'))
}

describe('the majordomo example', () => {
  let context: Context
  let beating: NodeJS.Timeout | undefined

  beforeEach(() => {
    context = new Context()
  })

  afterEach(async () => {
    clearInterval(beating)
    context.close()
    await endPrograms()
  })

  /** Receives the next message that is not a heartbeat. */
  async function next(socket: Router | Dealer): Promise<Buffer[]> {
    for (;;) {
      const frames = await socket.receive({ timeout: 40_000 })
      if (frames.at(-1)?.toString('latin1') !== '\x04') return frames
    }
  }

  it('has clients and workers that speak MDP/0.1', async () => {
    const broker = new Router({ context, linger: 1000 })
    const address = await broker.bind('tcp://127.0.0.1:*')
    const worker = start('majordomo/worker', address, 'capitals', 0, 2000)
    const [workerId = '', ...ready] = await next(broker)
    assert.deepEqual(formatFrames(ready), ['', 'MDPW01', '\x01', 'capitals'])
    beating = setInterval(() => broker.trySend([workerId, '', 'MDPW01', '\x04']), 100)
    const [, ...heartbeat] = await broker.receive({ timeout: 40_000 })
    assert.deepEqual(formatFrames(heartbeat), ['', 'MDPW01', '\x04'])

    const client = start('majordomo/client', address, 'capitals', 40_000, 1)
    client.say('hello')
    const [clientId = '', ...request] = await next(broker)
    assert.deepEqual(formatFrames(request), ['', 'MDPC01', 'capitals', 'hello'])
    await broker.send([workerId, '', 'MDPW01', '\x02', clientId, '', 'hello', 'two'])
    const [from, ...reply] = await next(broker)
    assert.deepEqual(from, workerId)
    assert.deepEqual(formatFrames(reply), [
      '',
      'MDPW01',
      '\x03',
      formatFrames([clientId as Buffer])[0],
      '',
      'HELLO',
      'TWO',
    ])
    await broker.send([clientId, '', 'MDPC01', 'capitals', 'HELLO'])
    client.finish()
    await client.endsWith(0)
    assert.deepEqual(client.lines, ['hello: HELLO'])
    worker.child.kill('SIGTERM')
    const [, ...bye] = await next(broker)
    assert.deepEqual(formatFrames(bye), ['', 'MDPW01', '\x05'])
    await worker.endsWith(0)
  })

  it('has a broker that speaks MDP/0.1', async () => {
    const broker = start('majordomo/broker', 'tcp://127.0.0.1:*', 60_000)
    const address = await broker.line(/at (.*)/)
    const client = new Dealer({ context, linger: 0, routingId: 'client' })
    const worker = new Dealer({ context, linger: 0, routingId: 'worker' })
    client.connect(address)
    worker.connect(address)
    await client.send(['', 'MDPC01', 'mmi.service', 'echo'])
    assert.deepEqual(formatFrames(await next(client)), ['', 'MDPC01', 'mmi.service', '404'])
    await client.send(['', 'MDPC01', 'echo', 'one', '', 'two'])
    await worker.send(['', 'MDPW01', '\x01', 'echo'])
    assert.deepEqual(formatFrames(await next(worker)), ['', 'MDPW01', '\x02', 'client', '', 'one', '', 'two'])
    await client.send(['', 'MDPC01', 'mmi.service', 'echo'])
    assert.deepEqual(formatFrames(await next(client)), ['', 'MDPC01', 'mmi.service', '200'])
    await worker.send(['', 'MDPW01', '\x03', 'client', '', 'ONE', '', 'TWO'])
    assert.deepEqual(formatFrames(await next(client)), ['', 'MDPC01', 'echo', 'ONE', '', 'TWO'])
    // Invalid messages are ignored. A worker that is unknown or sends READY twice is disconnected
    await client.send(['nonsense'])
    await client.send(['', 'MDPW01', '\x04'])
    assert.deepEqual(formatFrames(await next(client)), ['', 'MDPW01', '\x05'])
    await worker.send(['', 'MDPW01', '\x01', 'echo'])
    assert.deepEqual(formatFrames(await next(worker)), ['', 'MDPW01', '\x05'])
    await broker.line(/violated the protocol/)
    const said = broker.lines.length
    await worker.send(['', 'MDPW01', '\x01', 'echo'])
    await broker.line(/has connected/, said)
    broker.child.kill('SIGTERM')
    assert.deepEqual(formatFrames(await next(worker)), ['', 'MDPW01', '\x05'])
    await broker.endsWith(0)
  })

  it('replies after a busy worker and then the broker are killed', async () => {
    const [address = ''] = createIpcAddresses(1)
    const broker = start('majordomo/broker', address, HEARTBEAT_MS)
    const stuck = start('majordomo/worker', address, 'capitals', 600_000, HEARTBEAT_MS)
    const client = start('majordomo/client', address, 'capitals', 2000, 100)
    client.say('one')
    await stuck.line(/working on one/)
    await stuck.kill()
    const worker = start('majordomo/worker', address, 'capitals', 0, HEARTBEAT_MS)
    await client.line(/^one: ONE$/)
    await broker.line(/is silent/)
    await broker.kill()
    client.say('two')
    const anew = start('majordomo/broker', address, HEARTBEAT_MS)
    await client.line(/^two: TWO$/)
    client.finish()
    await client.endsWith(0)
    assert.deepEqual(client.lines, ['one: ONE', 'two: TWO'])
    await worker.end()
    await anew.end('SIGINT')
  })
})
