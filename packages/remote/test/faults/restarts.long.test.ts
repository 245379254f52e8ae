import assert from 'node:assert/strict'
import { setTimeout as sleep } from 'node:timers/promises'
import { Certificate } from 'czmq'
import { Forwarder } from '../../../../test/helpers/forwarder.ts'
import { until } from '../../../../test/helpers/until.ts'
import { type Daemon, Nameserver, oneway } from '../../src/index.ts'
import { useFixtures } from '../helpers/fixtures.ts'

const ROUNDS = 10
const INSTANCES = [0, 1, 2]
const CALLERS = 4

interface Ledger {
  book(entry: number): Promise<number>
}

describe('rolling restarts of three instances under constant load', function () {
  this.timeout(180_000)
  const { also, context, daemon } = useFixtures()

  for (const isSecured of [false, true])
    for (const way of ['through a nameserver', 'behind a TCP forwarder'])
      it(`neither lose nor duplicate calls (${way}, ${isSecured ? 'with' : 'without'} CURVE)`, async () => {
        const certificate = isSecured ? Certificate.generate() : undefined
        const key = certificate ? `#${certificate.publicKey}` : ''
        const names =
          way.includes('nameserver') &&
          also(await Nameserver.start({ address: 'tcp://127.0.0.1:*', certificate }))
        const located = names ? { nameserver: names.address + key } : {}
        const booked: number[] = []
        const forwarder = also(new Forwarder())
        const daemons: Daemon[] = []

        async function start(index: number): Promise<void> {
          const started = await daemon({
            certificate,
            service: `/ledger/${index}`,
            grace: 60_000,
            ...located,
          })
          started.provide('test.ledger', {
            book: (entry: number) => sleep(entry % 5, booked.push(entry) && entry),
          })
          await started.registered
          daemons[index] = started
          forwarder.backends = daemons.map((each) => each.address)
        }

        for (const each of INSTANCES) await start(each)
        const address = (await forwarder.start()) + key
        const failures: unknown[] = []
        let [made, isOver] = [0, false]

        async function callConstantly(): Promise<void> {
          const com = context(located)
          const ledger = names
            ? await com.locate<Ledger>('test.ledger')
            : com.connect<Ledger>(address, 'test.ledger')
          while (!isOver) {
            oneway(ledger).book(made++)
            const entry = made++
            await ledger.book(entry).then(
              (result) => assert.equal(result, entry),
              (error: unknown) => failures.push(error),
            )
          }
          await com.close()
        }

        const callers = Array.from({ length: CALLERS }, callConstantly)
        try {
          for (let round = 0; round < ROUNDS; round++)
            for (const each of INSTANCES) {
              const before = booked.length
              await until(() => booked.length > before + 4 * CALLERS)
              await daemons[each]?.close()
              await start(each)
            }
        } finally {
          isOver = true
          await Promise.all(callers)
        }
        assert.deepEqual(failures, [])
        assert.deepEqual([booked.length, new Set(booked).size], [made, made])
      })
})
