import assert from 'node:assert/strict'
import { until } from '../../../../test/helpers/until.ts'
import { BadRequest, call, Nameserver, oneway, type Remote } from '../../src/index.ts'
import { useFixtures } from '../helpers/fixtures.ts'
import { TRANSPORTS } from '../helpers/transports.ts'

interface Log {
  version(): string
  write(): void
}

for (const { name, options } of TRANSPORTS)
  describe(`a proxy that wants a version, over ${name}`, () => {
    const { also, context, daemon: start } = useFixtures()

    /** Starts services with four versions. Returns a function that locates them in a new context. */
    async function serve(sessions = false) {
      const { address: nameserver } = also(await Nameserver.start({ address: 'tcp://127.0.0.1:*' }))
      const written: unknown[] = []
      for (const version of [undefined, '1.0', '1.1', '1.2']) {
        const daemon = await start({ ...options, nameserver })
        const log = { version: () => version, write: () => void written.push(version) }
        const methods = { write: { oneway: true } }
        daemon.provide('com.foo.log', log, { methods, sessions, ...(version && { version }) })
        await daemon.registered
      }
      const locate = (wants: string): Promise<Remote<Log>> =>
        context({ ...options, nameserver, balance: 'roundRobin' }).locate<Log>('com.foo.log', { wants })
      return { locate, written }
    }

    for (const sessions of [false, true])
      it(`calls only the services that have it, without retries, with sessions: ${sessions}`, async () => {
        const { locate } = await serve(sessions)
        for (let round = 0; round < 4; round++) {
          const log = call(await locate('1.2'), { retries: 0 })
          assert.deepEqual(await Promise.all([1, 2, 3, 4].map(() => log.version())), Array(4).fill('1.2'))
        }
      })

    it('loses no one-way call', async () => {
      const { locate, written } = await serve()
      const [declared, plain] = [await locate('1.2'), await locate('1.2')]
      for (let count = 0; count < 8; count++) {
        oneway(plain).write()
        await declared.write()
      }
      await until(() => written.length === 16)
      assert.deepEqual(new Set(written), new Set(['1.2']))
    })

    it('gets BadRequest if no service has it, also for a one-way method', async () => {
      const log = await (await serve()).locate('2')
      await assert.rejects(async () => log.version(), BadRequest)
      await assert.rejects(async () => log.write(), /but 2 is required/)
    })
  })
