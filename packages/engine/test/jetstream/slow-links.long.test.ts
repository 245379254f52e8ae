import { deepEqual, equal, ok, rejects } from 'node:assert/strict'
import { itConcurrently } from '../../../../test/helpers/together.ts'
import { until } from '../../../../test/helpers/until.ts'
import { Engines } from '../../src/index.ts'
import { JetStreamQueue } from '../../src/jetstream.ts'
import { range } from '../items.ts'
import { describeNats, Nats } from './nats.ts'
import { openSlowQueue } from './slow-link.ts'
import { collectWarnings } from './warnings.ts'

/** What a role does with `count` messages of `size` bytes. Only `far` has a slow link. */
type Role = (setting: {
  near: JetStreamQueue
  far: JetStreamQueue
  unshared: Engines
  count: number
  size: number
}) => Promise<unknown[]>

const id = { id: 'a' }
const measure = ({ length }: Uint8Array) => length
const create = (size: number) => new Uint8Array(size)
const repeat = <T>(count: number, value: T) => range(count).map(() => value)

describeNats('a queue over a slow link', function (nats) {
  this.timeout(180_000)
  const warnings = collectWarnings()
  let engines: Engines
  before(async () => {
    engines = await Engines.start({ count: 1 })
  })
  after(() => engines.close())

  const roles: Record<string, Role> = {
    async submitter({ near, far, count, size }) {
      await far.submit(measure, repeat(count, create(size)), id)
      void near.serve(engines)
      return near.results('a').toArray()
    },
    'map with large items'({ near, far, count, size }) {
      void near.serve(engines)
      return far.map(measure, repeat(count, create(size)), id).toArray()
    },
    'worker with large tasks'({ near, far, unshared, count, size }) {
      // A task that waits a second behind other roles' tasks returns to the queue, and crosses the link again
      void far.serve(unshared)
      return near.map(measure, repeat(count, create(size)), id).toArray()
    },
    async 'worker with large results'({ near, far, count, size }) {
      void far.serve(engines)
      return (await near.map(create, repeat(count, size), id).toArray()).map(measure)
    },
    async reader({ near, far, count, size }) {
      await near.submit(create, repeat(count, size), id)
      void near.serve(engines)
      return (await far.results<Uint8Array>('a').toArray()).map(measure)
    },
  }

  /** Runs all roles at once, each on its own link, because they mostly wait. */
  async function runRoles(count: number, size: number, bytesPerSecond: number): Promise<void> {
    await using unshared = await Engines.start({ count: 1 })
    const run = async ([name, role]: [string, Role]) => {
      const options = nats().createQueueOptions()
      await using near = await JetStreamQueue.open(options)
      await using link = await openSlowQueue(options, bytesPerSecond)
      const start = performance.eventLoopUtilization()
      deepEqual(await role({ near, far: link.queue, unshared, count, size }), repeat(count, size))
      // Only the time spent waiting counts, because all roles and their links share this process
      const time = (performance.eventLoopUtilization(start).idle / 1000) * (bytesPerSecond / (count * size))
      const traffic = (link.bytes.toBackend + link.bytes.toClient) / (count * size)
      // The reader's limit is higher, because the server sends stored results in base64
      ok(traffic < (name === 'reader' ? 1.5 : 1.2), `${name}: ${traffic} times the bytes`)
      ok(count === 1 || time < 2, `${name}: ${time} times the time`)
      equal(link.forwarder.connections, 1, name)
    }
    await Promise.all(Object.entries(roles).map(run))
  }

  async function submitLazily(method: 'submit' | 'map'): Promise<void> {
    await using link = await openSlowQueue(nats().createQueueOptions(), 1_000_000)
    let heldBytes = 0
    function* items() {
      for (let taken = 1; taken <= 1000; taken++) {
        heldBytes = Math.max(heldBytes, taken * 200_000 - link.bytes.toBackend)
        yield create(200_000)
      }
    }
    const stop = new AbortController()
    const options = { id: 'a', signal: stop.signal }
    const run =
      method === 'map'
        ? link.queue.map(measure, items(), options).toArray()
        : link.queue.submit(measure, items(), options)
    await until(() => link.bytes.toBackend > 10_000_000, { timeout: 120_000, interval: 100 })
    stop.abort()
    await rejects(run, { name: 'AbortError' })
    ok(heldBytes < 12_000_000, `${heldBytes} bytes`)
  }

  itConcurrently({
    async 'transfers each message once in every role, whether there are many or one needs 10 s'() {
      await Promise.all([runRoles(100, 200_000, 1_000_000), runRoles(1, 800_000, 80_000)])
    },

    async 'warns of a frozen server, and goes on once it responds'() {
      await using server = await Nats.make('-js')
      await using queue = await server.open({ name: 'frozen' })
      server.signal('SIGSTOP')
      const submitted = queue.submit(create, [1], id)
      await warnings
        .expect(/frozen is waiting: NATS does not respond/)
        .finally(() => server.signal('SIGCONT'))
      equal(await submitted, 1)
      await warnings.expect(/frozen has resumed/)
    },

    'reads the lazy source of submit no faster than the link allows': () => submitLazily('submit'),
    'reads the lazy source of map no faster than the link allows': () => submitLazily('map'),
  })
})
