import assert from 'node:assert/strict'
import { Request } from 'czmq'
import { type Daemon, method, Nameserver, provides, type Remote } from '../../src/index.ts'
import { useFixtures } from '../helpers/fixtures.ts'

/**
 * A long grace period. A call that waits for itself fails with Timeout, or with ConnectionLost after this
 * time.
 */
const LONG_GRACE = { grace: 60_000 }

describe('when a remote method closes its own daemon', () => {
  const { daemon: start, context, also } = useFixtures()
  let daemon: Daemon

  const service = {
    stop: async (): Promise<string> => {
      await daemon.close()
      return 'stopped'
    },
    async *stopped(): AsyncGenerator<string> {
      yield 'stopping'
      await daemon.close()
      yield 'stopped'
    },
  }
  const connect = (): Remote<typeof service> => context().connect(daemon.address, 'com.foo.control')

  beforeEach(async () => {
    daemon = await start(LONG_GRACE)
    daemon.provide('com.foo.control', service)
  })

  it('the caller receives the reply before the daemon closes', async () => {
    assert.equal(await connect().stop(), 'stopped')
    await daemon.close()
  })

  it('replies to calls that await close() after all other calls', async () => {
    const [gate, together] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()]
    let stopping = 0
    let isDone = false
    const job = {
      work: async () => {
        await gate.promise
        isDone = true
      },
      stop: async () => {
        if (++stopping === 3) together.resolve()
        await together.promise
        await daemon.close()
        return isDone
      },
      ask: (other: Remote<{ stop(): boolean }>): Promise<boolean> => Promise.resolve(other.stop()),
    }
    daemon.provide('com.foo.job', job)
    const jobs = [1, 2, 3].map(() => context().connect<typeof job>(daemon.address, 'com.foo.job'))
    const [one, two, three] = jobs as [Remote<typeof job>, Remote<typeof job>, Remote<typeof job>]
    const answers = Promise.all([one.work(), one.stop(), two.stop(), three.ask(one as never)])
    await together.promise
    gate.resolve()
    assert.deepEqual(await answers, [undefined, true, true, true])
  })

  it('a generator that called close() still delivers its remaining items', async () => {
    const items: string[] = []
    for await (const each of connect().stopped()) items.push(each)
    assert.deepEqual(items, ['stopping', 'stopped'])
  })

  it('a ZeroJSON 1.0 caller receives the reply', async () => {
    const request = also(new Request({ linger: 0 }))
    request.connect(daemon.address)
    await request.send(['CALL', '{"interface":"com.foo.control","method":"stop","args":[]}'])
    const [, answer] = await request.receive()
    assert.equal(JSON.parse(String(answer)).result, 'stopped')
  })

  it('the caller receives the reply even if another call never ends', async () => {
    daemon = await start({ grace: 50 })
    const begun = Promise.withResolvers<void>()
    daemon.provide('com.foo.control', service)
    const never = (): Promise<void> => {
      begun.resolve()
      return new Promise(() => undefined)
    }
    daemon.provide('com.foo.job', { never })
    const job = context().connect<{ never(): void }>(daemon.address, 'com.foo.job')
    job.never().catch(() => undefined)
    await begun.promise
    assert.equal(await connect().stop(), 'stopped')
  })

  it("close() resolves even if an instance's asyncDispose method calls close() again", async () => {
    @provides('com.foo.owner')
    class Owner {
      @method hello(): string {
        return 'hello'
      }

      async [Symbol.asyncDispose](): Promise<void> {
        await daemon.close()
      }
    }
    daemon.provide(Owner)
    await context().connect<Owner>(daemon.address, 'com.foo.owner').hello()
    await daemon.close()
  })

  it('the caller receives the reply if the method calls Nameserver.close()', async () => {
    const names = also(await Nameserver.start({ address: 'tcp://127.0.0.1:*', ...LONG_GRACE }))
    const control = {
      stop: async () => {
        await names.close()
        return 'stopped'
      },
    }
    names.daemon.provide('com.foo.control', control)
    assert.equal(await context().connect<typeof control>(names.address, 'com.foo.control').stop(), 'stopped')
  })
})
