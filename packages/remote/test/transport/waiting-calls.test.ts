import assert from 'node:assert/strict'
import { Forwarder, mapChunks } from '../../../../test/helpers/forwarder.ts'
import { Cancelled, Context, call, invoke, ping, Timeout } from '../../src/index.ts'
import { type Frame, pack } from '../../src/protocol/messages.ts'
import { FragmentSender } from '../../src/transport/fragment-sender.ts'
import { useFixtures } from '../helpers/fixtures.ts'

const LARGE = Buffer.alloc(3_000_000)

describe('a call that waits behind an upload', () => {
  const { daemon: start, context, also } = useFixtures()

  /** Connects through a line that passes parts only slowly, until it is widened. */
  async function serve(com: Context = context()) {
    const made: string[] = []
    const service = {
      put: (name: string, _?: unknown): number => made.push(name),
      pay: () => made.push('pay'),
    }
    const daemon = await start()
    for (const name of ['com.foo.files', 'com.foo.locks']) daemon.provide(name, service)

    let isWide = false
    const forwarder = also(new Forwarder(daemon.address))
    forwarder.through = () =>
      mapChunks(async (chunk) => {
        if (!isWide) await new Promise((resolve) => setTimeout(resolve, chunk.length / 500))
        return chunk
      })
    const address = await forwarder.start()
    const files = com.connect<typeof service>(address, 'com.foo.files')
    await ping(files, { timeout: 60_000 })
    const widen = (): void => {
      isWide = true
    }
    return { made, files, locks: com.connect<typeof service>(address, 'com.foo.locks'), widen }
  }
  const VIDEO = Buffer.alloc(30_000_000)

  it('holds up only its own interface, times out, and is not made once it has failed', async () => {
    const { made, files, locks, widen } = await serve()
    const uploads = [files.put('video', VIDEO), files.put('title'), files.put('photo', Buffer.alloc(800_000))]
    const controller = new AbortController()
    const paying = call(files, { signal: controller.signal }).pay()
    await locks.put('renewal')
    await assert.rejects(call(files, { timeout: 50 }).put('late'), {
      name: 'Timeout',
      message: /waited behind a large call\. Await that call first, or raise the timeout/,
    })
    controller.abort()
    await assert.rejects(paying, Cancelled)
    assert.deepEqual(made, ['renewal'])

    widen()
    await Promise.all([...uploads, files.put('last')])
    assert.deepEqual(made, ['renewal', 'video', 'title', 'photo', 'last'])
  })

  it('outlasts only the default timeout, and only as a further file for the same method', async () => {
    const { made, files, widen } = await serve(also(new Context({ heartbeat: { timeout: 60_000 } })))
    const uploads = Promise.all([files.put('video', VIDEO), files.put('title', Buffer.alloc(100))])
    await Promise.all([
      assert.rejects(files.pay(), Timeout),
      assert.rejects(call(files, { timeout: 5000 }).put('late'), Timeout),
      assert.rejects(invoke(files, 'put', ['later'], { timeout: 5000 }), Timeout),
    ])
    widen()
    await uploads
    assert.deepEqual(made, ['video', 'title'])
  })

  it('frees the calls behind it when it is cancelled', async () => {
    const { made, files } = await serve()
    const upload = new AbortController()
    const small = new AbortController()
    const video = call(files, { signal: upload.signal }).put('video', VIDEO)
    const title = call(files, { signal: small.signal }).put('title', () => undefined)
    const paying = files.pay()
    small.abort()
    await Promise.all([assert.rejects(title, Cancelled), paying])
    upload.abort()
    await assert.rejects(video, Cancelled)
    assert.deepEqual(made, ['pay'])
  })

  function createSender() {
    const sent: string[] = []
    const unsent: number[] = []
    const progressed = new Set<number>()
    const record = (frames: Frame[]): boolean => {
      if (frames[1] !== 'PART') sent.push(`${frames[1]} ${JSON.parse(String(frames[2])).id}`)
      return true
    }
    const sender = new FragmentSender(
      record,
      (id) => unsent.push(id),
      (id) => progressed.add(id),
    )
    const sendCall = (id: number, name: string, method: string, bytes?: Buffer): boolean =>
      sender.send(pack('CALL', { id, interface: name, method }, bytes ? [bytes] : []))
    const finish = (): void => {
      while (!sender.isIdle) sender.confirmPart()
    }
    sendCall(1, 'files', 'put', LARGE)
    return { sender, sent, unsent, progressed, sendCall, finish }
  }

  it('is not sent if it is cancelled together with the upload', () => {
    const { sender, sent, unsent, sendCall, finish } = createSender()
    sendCall(2, 'files', 'put')
    sendCall(3, 'files', 'put')
    for (const id of [1, 2]) sender.send(pack('CANCEL', { id }))
    sendCall(4, 'files', 'put')
    finish()
    assert.deepEqual(sent, ['CANCEL 1', 'CANCEL 2', 'CALL 3', 'CALL 4'])
    assert.deepEqual(unsent, [1, 2])
  })

  it("shares the upload's progress only if it is sent in parts itself", () => {
    const { sender, progressed, sendCall } = createSender()
    sendCall(2, 'files', 'put')
    sendCall(3, 'files', 'put', Buffer.alloc(100_000))
    sendCall(4, 'files', 'put', LARGE)
    sender.confirmPart()
    assert.deepEqual([...progressed], [1, 3, 4])
  })

  it('is overtaken by other interfaces also if it has a medium size, but not by batches and references', () => {
    const { sender, sent, sendCall, finish } = createSender()
    sendCall(2, 'pictures', 'put', Buffer.alloc(100_000))
    sendCall(3, 'pictures', 'get')
    sendCall(4, 'locks', 'renew')
    sender.send(pack('BATCH', { id: 5, interface: 'locks' }))
    sender.send(pack('CALL', { id: 6, object: 1, method: '' }))
    sendCall(7, 'locks', 'release')
    finish()
    assert.deepEqual(sent, ['CALL 4', 'CALL 1', 'CALL 2', 'CALL 3', 'BATCH 5', 'CALL 6', 'CALL 7'])
  })
})
