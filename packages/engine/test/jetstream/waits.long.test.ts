import { deepEqual, equal, rejects } from 'node:assert/strict'
import { type JetStreamManager, jetstreamManager } from '@nats-io/jetstream'
import { connect } from '@nats-io/transport-node'
import { Forwarder, mapChunks } from '../../../../test/helpers/forwarder.ts'
import { portOf } from '../../../../test/helpers/port.ts'
import { itConcurrently } from '../../../../test/helpers/together.ts'
import { Engines } from '../../src/index.ts'
import { JetStreamQueue } from '../../src/jetstream.ts'
import { collect, range } from '../items.ts'
import { describeNats, Nats } from './nats.ts'
import { collectWarnings } from './warnings.ts'

const twice = (value: number) => 2 * value

describeNats('a JetStreamQueue whose server does not serve it', function (nats) {
  this.timeout(180_000)
  collectWarnings()
  let engines: Engines
  before(async () => {
    engines = await Engines.start({ count: 1 })
  })
  after(() => engines.close())

  async function manage(work: (manager: JetStreamManager) => Promise<unknown>): Promise<void> {
    const client = await connect({ servers: nats().address, timeout: 60_000 })
    await work(await jetstreamManager(client, { timeout: 60_000 })).finally(() => client.close())
  }

  async function finishAfterDeletion(lost: string): Promise<void> {
    const options = nats().createQueueOptions()
    await using queue = await JetStreamQueue.open(options)
    void queue.serve(engines)
    const results = queue.map(twice, range(30), { id: 'a', window: 5 })[Symbol.asyncIterator]()
    await results.next()
    await manage(({ streams, consumers }) =>
      lost === 'consumer'
        ? consumers.delete(`czmq-${options.name}-tasks`, 'engines')
        : streams.delete(`czmq-${options.name}-${lost}`),
    )
    deepEqual(await collect(results), range(30).slice(1).map(twice))
  }

  itConcurrently({
    async 'leaves a silent server, even with more unsent data than the socket takes'() {
      const forwarder = new Forwarder(nats().address)
      let isFrozen = false
      forwarder.through = () => {
        const isFirst = forwarder.connections === 1
        return mapChunks((chunk) => (isFirst && isFrozen ? new Promise(() => {}) : chunk))
      }
      try {
        const servers = `127.0.0.1:${portOf(await forwarder.start())}`
        await using queue = await nats().open({ servers, ackWait: 1000 })
        function* items() {
          isFrozen = true
          for (const _ of range(24)) yield new Uint8Array(900_000)
        }
        equal(await queue.submit(({ length }: Uint8Array) => length, items(), { id: 'a' }), 24)
      } finally {
        forwarder.close()
      }
    },

    ...Object.fromEntries(
      ['tasks', 'results', 'sizes', 'consumer'].map((lost) => [
        `finishes a batch after an operator has deleted the queue's ${lost}`,
        () => finishAfterDeletion(lost),
      ]),
    ),
  })

  for (const [code, err_code] of [
    [400, 10_164],
    [429, 10_167],
    [500, 10_118],
    [503, 10_008],
  ])
    it(`runs each task once if stored writes get the error ${err_code}`, async () => {
      const refusal = JSON.stringify({ error: { code, err_code, description: 'try again' } })
      const confirmation = /MSG (\S+ \S+) +\d+\r\n\{"stream":"[^"]+", ?"seq":[2-5]\}/g
      const forwarder = new Forwarder(nats().address)
      forwarder.through = () =>
        mapChunks((chunk) => {
          const text = chunk
            .toString('latin1')
            .replace(confirmation, `MSG $1 ${refusal.length}\r\n${refusal}`)
          return Buffer.from(text, 'latin1')
        })
      try {
        await using queue = await nats().open({ servers: `127.0.0.1:${portOf(await forwarder.start())}` })
        void queue.serve(engines)
        deepEqual(await queue.map(twice, range(6), { id: 'a', retries: 0 }).toArray(), range(6).map(twice))
      } finally {
        forwarder.close()
      }
    })

  it('fails with the reason if the password has changed', async () => {
    const server = await Nats.make('-js', '--user', 'ada', '--pass', 'old')
    try {
      await using queue = await server.open({ user: 'ada', pass: 'old' })
      const served = queue.serve(engines)
      const results = queue.map(twice, range(30), { id: 'a', window: 1 })[Symbol.asyncIterator]()
      await results.next()
      await server.kill()
      const failures = [served, collect(results)].map((work) =>
        rejects(work, /The connection to NATS is closed: .*Authorization Violation/),
      )
      await server.start(['-js', '--user', 'ada', '--pass', 'new'])
      await Promise.all(failures)
    } finally {
      await server.close()
    }
  })
})
