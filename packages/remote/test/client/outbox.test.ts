import assert from 'node:assert/strict'
import { setImmediate, setTimeout } from 'node:timers/promises'
import { Forwarder } from '../../../../test/helpers/forwarder.ts'
import { until } from '../../../../test/helpers/until.ts'
import {
  AccessDenied,
  batch,
  type ContextOptions,
  call,
  type DaemonOptions,
  expose,
  invoke,
  oneway,
  ping,
  type Remote,
} from '../../src/index.ts'
import { freeAddress } from '../helpers/address.ts'
import { useFixtures } from '../helpers/fixtures.ts'
import { recordDeliveryWarnings } from '../helpers/warnings.ts'

interface Notes {
  note(value: unknown): void
  fail(): void
  wait(): Promise<void>
  open(): { note(value: unknown): void }
}

describe('a one-way call that cannot be delivered', () => {
  const { also, context, daemon } = useFixtures()
  const warnings = recordDeliveryWarnings()

  async function serve(options: Partial<DaemonOptions> = {}) {
    const service = await daemon(options)
    const gate = Promise.withResolvers<void>()
    const notes: unknown[] = []
    const note = (value: unknown): void => void notes.push(value)
    service.provide('test.notes', {
      note,
      fail: () => assert.fail('as asked'),
      wait: () => gate.promise,
      open: () => expose({ note }),
    })
    also({ close: () => gate.resolve() })
    return { address: service.address, notes }
  }

  /** Creates a proxy for a remote object, and then breaks its connection. */
  async function connectAndBreak(options: ContextOptions = {}) {
    const [{ address, notes }, forwarder] = [await serve(), also(new Forwarder())]
    forwarder.backends = [address]
    const com = context(options)
    const book = await com.connect<Notes>(await forwarder.start(), 'test.notes').open()
    forwarder.backends = []
    forwarder.reset()
    await until(() => forwarder.connections > 1)
    const restore = (): void => void forwarder.backends.push(address)
    return { com, book, notes, restore }
  }

  /** Asserts that exactly one warning is emitted, and that it matches `pattern`. */
  async function assertOneWarning(pattern: RegExp): Promise<void> {
    await until(() => warnings.length > 0)
    await setImmediate()
    assert.equal(warnings.length, 1)
    assert.match(String(warnings[0]), pattern)
  }

  it('causes a single warning, even if several such calls fail', async () => {
    const proxy = context({ connectTimeout: 20 }).connect<Notes>(await freeAddress(), 'test.notes')
    for (const each of [1, 2, 3]) oneway(proxy).note(each)
    await assert.rejects(ping(proxy, { timeout: 60_000 }), { name: 'ServiceNotAvailable' })
    await assertOneWarning(
      /^A one-way call may not have arrived: "ServiceNotAvailable: No service responds at/,
    )
  })

  it('causes a warning if no nameserver responds', async () => {
    const com = context({ nameserver: await freeAddress(), connectTimeout: 20 })
    oneway(com.proxy<Notes>('name:test.notes')).note(1)
    await assertOneWarning(/^A one-way call may not have arrived: "ServiceNotAvailable/)
  })

  it('causes a warning if the call is made after the context was closed', async () => {
    const [com, { address, notes }] = [context(), await serve()]
    const proxy = com.connect<Notes>(address, 'test.notes')
    oneway(proxy).note('in time')
    await com.close()
    oneway(proxy).note('too late')
    await assertOneWarning(/The connection was closed"$/)
    assert.deepEqual(notes, ['in time'])
  })

  it('causes a single warning if the context closes while the call waits for a connection', async () => {
    const com = context({ timeout: 20 })
    const proxy = com.connect<Notes>(await freeAddress(), 'test.notes')
    oneway(call(proxy, { timeout: 60_000 })).note(1)
    await com.close()
    await assertOneWarning(/^A context was closed, .* not confirmed within 20 ms$/)
  })

  it('is lost although it is awaited; without oneway(), it rejects, and can be repeated', async () => {
    const address = await freeAddress()
    const proxy = context({ connectTimeout: 20 }).connect<Notes>(address, 'test.notes')
    await Promise.resolve(oneway(proxy).note('one-way'))
    await assertOneWarning(/^A one-way call may not have arrived/)
    await assert.rejects(async () => proxy.note('two-way'), { name: 'ServiceNotAvailable' })

    const { notes } = await serve({ address })
    await context().connect<Notes>(address, 'test.notes').note('two-way')
    assert.deepEqual(notes, ['two-way'])
  })

  describe('before its context closes, because its service starts late', () => {
    /** Sends a note and closes the context. Starts the service only later, and resolves to its notes. */
    async function sendEarly(
      options: ContextOptions,
      send: (proxy: Remote<Notes>) => unknown,
    ): Promise<unknown[]> {
      const address = await freeAddress()
      const com = context(options)
      const closed = Promise.resolve(send(com.connect<Notes>(address, 'test.notes'))).then(() => com.close())
      // The service is later than a limit of 20 ms
      await setTimeout(50)
      const { notes } = await serve({ address })
      await closed
      return notes
    }

    const sendOneWay = (proxy: Remote<Notes>): void => oneway(call(proxy, { timeout: 60_000 })).note(1)

    it('is given up if only timeout is raised', async () => {
      const com = context({ timeout: 600_000, connectTimeout: 20 })
      sendOneWay(com.connect<Notes>(await freeAddress(), 'test.notes'))
      await com.close()
      await assertOneWarning(/^A context was closed, .*: "ServiceNotAvailable/)
    })

    it('arrives if timeout and connectTimeout are raised', async () => {
      const notes = await sendEarly({ timeout: 60_000, connectTimeout: 60_000 }, sendOneWay)
      assert.deepEqual([notes, warnings], [[1], []])
    })

    it('arrives if it is made without oneway(), and awaited', async () => {
      const notes = await sendEarly({ timeout: 20 }, (proxy) => call(proxy, { timeout: 60_000 }).note(1))
      assert.deepEqual([notes, warnings], [[1], []])
    })
  })

  it('makes batch() reject, and causes no warning, if the call is part of a batch', async () => {
    const proxy = context({ connectTimeout: 20 }).connect<Notes>(await freeAddress(), 'test.notes')
    const sent = batch(oneway(proxy), (each) => [each.note(1)])
    await assert.rejects(sent, { name: 'ServiceNotAvailable' })
    await setImmediate()
    assert.deepEqual(warnings, [])
  })

  it('causes a warning if the daemon refuses the session', async () => {
    const handshake = (): never => {
      throw new AccessDenied('no')
    }
    const { address } = await daemon({ address: 'inproc://refusing', handshake })
    oneway(context().connect<Notes>(address, 'test.notes')).note(1)
    await assertOneWarning(/^A one-way call may not have arrived: "AccessDenied: no"$/)
  })

  it('causes a warning instead of throwing if handshake.data() throws', async () => {
    const { address } = await daemon({ address: 'inproc://failing' })
    const com = context({ handshake: { data: () => assert.fail('no credentials') } })
    oneway(com.connect<Notes>(address, 'test.notes')).note(1)
    await assertOneWarning(/no credentials/)
  })

  it("close() warns with the first line of the daemon's refusal", async () => {
    const handshake = (): never => {
      throw new AccessDenied('a\n'.repeat(10_000))
    }
    const com = context()
    oneway(com.connect<Notes>((await daemon({ handshake })).address, 'test.notes')).note(1)
    await com.close()
    await assertOneWarning(/^A context was closed, .*: "AccessDenied: a\\n.{100,400}"$/)
  })

  for (const when of ['before', 'after'])
    it(`causes a warning in the daemon if the method does not exist (called ${when} connecting)`, async () => {
      const proxy = context().connect<Notes>((await serve()).address, 'test.notes')
      if (when === 'after') await ping(proxy)
      oneway(proxy).fail()
      await invoke(proxy, 'nose', [], { oneway: true })
      await assertOneWarning(/^A one-way call was not executed: "MethodNotFound: Method 'nose'/)
    })

  it('differs from a normal call, which rejects with MethodNotFound and causes no warning', async () => {
    const proxy = context().connect<Notes>((await serve()).address, 'test.notes')
    await assert.rejects(invoke(proxy, 'nose'), { name: 'MethodNotFound' })
    await setImmediate()
    assert.deepEqual(warnings, [])
  })

  it('counts as failed in the metrics if too many calls are in flight', async () => {
    const [service, gate] = [await daemon({ maxInFlight: 1, metrics: true }), Promise.withResolvers<void>()]
    service.provide('test.notes', { wait: () => gate.promise })
    also({ close: () => gate.resolve() })
    const proxy = context().connect<Notes>(service.address, 'test.notes')
    await ping(proxy)
    for (let each = 0; each < 3; each++) oneway(proxy).wait()
    await ping(proxy)
    assert.deepEqual(service.metrics().find((each) => each.method === 'wait')?.errors, { 9: 2 })
  })

  it("causes a warning in the sending service if the client's unread data exceeds maxUnread", async () => {
    const service = await daemon({ maxUnread: 1000 })
    service.provide('test.news', {
      tell: (listener: (text: string) => void) => {
        for (let each = 0; each < 5; each++) oneway(listener)('x'.repeat(2000))
      },
    })
    await invoke(context().connect(service.address, 'test.news'), 'tell', [() => undefined])
    await assertOneWarning(/^A one-way call may not have arrived: "Busy: Too much data/)
  })

  describe('on an object passed by reference', () => {
    it('causes a warning if the connection is not restored in time', async () => {
      const { book } = await connectAndBreak()
      oneway(call(book, { timeout: 20 })).note(1)
      await assertOneWarning(/^A one-way call may not have arrived/)
    })

    it('causes a warning if the session has ended', async () => {
      const { com, book } = await connectAndBreak()
      await com.close()
      oneway(book).note(1)
      await assertOneWarning(/The connection was closed"$/)
    })

    it('is delivered after all if the connection is restored while the context closes', async () => {
      const { com, book, notes, restore } = await connectAndBreak({ patience: 60_000 })
      oneway(book).note(1)
      const sent = batch(oneway(book), (each) => [each.note(2)])
      const closed = com.close()
      restore()
      await Promise.all([sent, closed, until(() => notes.length === 2)])
      await setImmediate()
      assert.deepEqual([notes, warnings], [[1, 2], []])
    })
  })

  describe('with ZeroJSON 1.0', () => {
    const connect = async () =>
      context().connect<Notes>((await serve()).address, 'test.notes', { version: '1.0' })

    it('causes a warning if its arguments cannot be sent', async () => {
      await invoke(await connect(), 'note', { value: 1n }, { oneway: true })
      await assertOneWarning(/"TypeError: .*BigInt/)
    })

    it('causes a warning if it times out while queued behind another call', async () => {
      const proxy = await connect()
      proxy.wait().catch(() => undefined)
      oneway(call(proxy, { timeout: 20 })).fail()
      await assertOneWarning(/^A one-way call may not have arrived/)
    })

    it('differs from a delivered call whose method throws, which causes no warning', async () => {
      const proxy = await connect()
      oneway(proxy).fail()
      await ping(proxy)
      await setImmediate()
      assert.deepEqual(warnings, [])
    })
  })
})
