import { deepEqual, equal, rejects } from 'node:assert/strict'
import { getEventListeners } from 'node:events'
import { jetstreamManager } from '@nats-io/jetstream'
import { connect } from '@nats-io/transport-node'
import { until } from '../../../../test/helpers/until.ts'
import { Engines } from '../../src/index.ts'
import { JetStreamQueue } from '../../src/jetstream.ts'
import { assertNoLeftovers } from '../leftovers.ts'
import { describeNats } from './nats.ts'

const same = (value: unknown) => value

describeNats('the signals of a JetStreamQueue', function (nats) {
  this.timeout(120_000)

  const calls: Record<string, (queue: JetStreamQueue, signal: AbortSignal) => Promise<unknown>> = {
    submit: (queue) => queue.submit(same, [1], { id: 'a' }),
    'submit with a signal': (queue, signal) => queue.submit(same, [1], { id: 'a', signal }),
    'submit that has failed': (queue, signal) =>
      rejects(queue.submit(same, [1, Symbol()], { id: 'a', signal }), TypeError),
    map: (queue, signal) => queue.map(same, [], { id: 'a', signal }).toArray(),
    async serve(queue) {
      await using engines = await Engines.start({ count: 1 })
      const stop = new AbortController()
      const serving = queue.serve(engines, { signal: stop.signal })
      stop.abort()
      await serving
    },
  }
  for (const [name, call] of Object.entries(calls))
    it(`keep nothing of a finished ${name}`, async () => {
      await using queue = await nats().open()
      await assertNoLeftovers((signal) => call(queue, signal))
    })

  it('reject a submission with their reason', async () => {
    const queue = await nats().open()
    const [stop, reason] = [new AbortController(), new Error('enough')]
    const aborted = queue.submit(same, [1], { id: 'a', signal: stop.signal })
    stop.abort(reason)
    await rejects(aborted, reason)
    await rejects(queue.submit(same, [1], { id: 'b', signal: stop.signal }), reason)
    await Promise.all([rejects(queue.submit(same, [1], { id: 'c' }), /The queue was closed/), queue.close()])
  })

  /** Options whose `signal` is a getter of their prototype. */
  class Stoppable extends AbortController {
    get id(): string {
      return 'a'
    }
  }
  const readers: Record<string, (queue: JetStreamQueue, options: Stoppable) => Promise<unknown>> = {
    results: (queue, options) => queue.results('a', options).toArray(),
    map: (queue, options) => queue.map(same, [1], options).toArray(),
    starmap: (queue, options) => queue.starmap(same, [[1]], options).toArray(),
  }
  for (const [name, read] of Object.entries(readers))
    it(`stop ${name} even if the options inherit the signal`, async () => {
      await using queue = await nats().open()
      if (name === 'results') await queue.submit(same, [1], { id: 'a' })
      const options = new Stoppable()
      const reading = read(queue, options)
      options.abort()
      await rejects(reading, { name: 'AbortError' })
    })

  it('still abort the writes that outlast a failed submission', async () => {
    const options = nats().createQueueOptions()
    await using queue = await JetStreamQueue.open(options)
    await using client = await connect({ servers: nats().address, timeout: 60_000 })
    const { streams } = await jetstreamManager(client, { timeout: 60_000 })
    const stream = `czmq-${options.name}-tasks`
    await queue.submit(same, [0], { id: 'filler' })
    // The first item must wait for room, and the second is refused
    await streams.update(stream, { discard: 'new', max_msgs: 1, max_msg_size: 1000 })
    const [stop, kept] = [new AbortController(), new AbortController()]
    for (const [id, { signal }] of Object.entries({ aborted: stop, kept }))
      await rejects(queue.submit(same, [1, 'x'.repeat(2000)], { id, signal }), /exceeds maximum/)
    equal(getEventListeners(stop.signal, 'abort').length, 1)

    stop.abort()
    // This request follows any write that was already sent
    equal(await queue.cancel('unknown'), 0)
    await streams.update(stream, { max_msgs: -1 })
    await until(() => getEventListeners(kept.signal, 'abort').length === 0)
    deepEqual([await queue.cancel('kept'), await queue.cancel('aborted')], [1, 0])
  })
})
