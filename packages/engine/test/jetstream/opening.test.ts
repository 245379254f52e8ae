import { deepEqual, equal, rejects, throws } from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { once } from 'node:events'
import { readFile } from 'node:fs/promises'
import { type AddressInfo, createServer, type Socket } from 'node:net'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { jetstreamManager } from '@nats-io/jetstream'
import { connect } from '@nats-io/transport-node'
import { Engines } from '../../src/index.ts'
import { JetStreamQueue } from '../../src/jetstream.ts'
import { TYPESCRIPT_FLAGS } from '../hosts/machines.ts'
import { LONG_TIMEOUT_MS, rescheduleTimers } from '../timers.ts'
import { describeNats, Nats } from './nats.ts'

const run = promisify(execFile)
const square = (value: number): number => value ** 2

/** Hides the packages of NATS from a program. */
const HOOKS = `export const resolve = (name, context, next) => {
  if (!name.startsWith('@nats-io/')) return next(name, context)
  throw Object.assign(new Error('Cannot find package ' + name), { code: 'ERR_MODULE_NOT_FOUND' })
}`
const WITHOUT_PACKAGES = `
import { register } from 'node:module'
register('data:text/javascript,' + encodeURIComponent(${JSON.stringify(HOOKS)}))
const { JetStreamQueue } = await import('@czmq/engine/jetstream')
await JetStreamQueue.open({ name: 'a' }).catch(({ message }) => console.log(message))`

describe('JetStreamQueue.open', () => {
  it('names the NATS packages if they are missing', async () => {
    const args = ['--input-type=module', '--eval', WITHOUT_PACKAGES]
    const { stdout } = await run(process.execPath, args, { cwd: import.meta.dirname, timeout: 60_000 })
    equal(
      stdout,
      'A JetStreamQueue needs the NATS client: npm install @nats-io/transport-node @nats-io/jetstream\n',
    )
  })

  it('can be used by CommonJS programs', async () => {
    const program = "console.log(typeof require('@czmq/engine/jetstream').JetStreamQueue.open)"
    const args = ['--input-type=commonjs', '--eval', program]
    const { stdout } = await run(process.execPath, args, { cwd: import.meta.dirname, timeout: 60_000 })
    equal(stdout, 'function\n')
  })

  it('rejects invalid names and options', async () => {
    for (const name of ['', 'a b', 'a.b', 'a*', '>', 'a'.repeat(101)])
      await rejects(JetStreamQueue.open({ name }), {
        name: 'TypeError',
        message: /^The name of a queue must have/,
      })
    await rejects(
      JetStreamQueue.open({ name: 'a', ackWait: 1 }),
      /^RangeError: ackWait must be a whole number/,
    )
  })

  it('rejects if the server times out or refuses the connection', async () => {
    const peers = new Set<Socket>()
    const silent = createServer((peer) => peers.add(peer)).listen(0, '127.0.0.1')
    await once(silent, 'listening')
    const { port } = silent.address() as AddressInfo
    const servers = `127.0.0.1:${port}`
    const expected = new RegExp(`^Error: Could not connect to NATS at ${servers}: .*Check that nats-server`)
    await rejects(JetStreamQueue.open({ servers, name: 'a', timeout: 100 }), expected)
    silent.close()
    for (const peer of peers) peer.destroy()
    await once(silent, 'close')
    await rejects(JetStreamQueue.open({ servers, name: 'a' }), expected)
  })
})

/** Gives each NATS package its own nats-core, as npm does if they need different versions. */
const WITH_TWO_CORES = `
import { createRequire } from 'node:module'
const require = createRequire(import.meta.url)
require('@nats-io/transport-node')
for (const file of Object.keys(require.cache)) if (file.includes('nats-core')) delete require.cache[file]
const { JetStreamQueue } = await import('@czmq/engine/jetstream')
await JetStreamQueue.open({ servers: process.argv[1], name: 'a', timeout: 60_000 })`

describeNats('JetStreamQueue with a NATS server', (nats) => {
  it('names a missing JetStream if the NATS packages have different copies of nats-core', async () => {
    const plain = await Nats.make()
    try {
      const opened = run(process.execPath, ['--input-type=module', '--eval', WITH_TWO_CORES, plain.address])
      await rejects(opened, { stderr: /has no JetStream for this account\. Start it with -js/ })
    } finally {
      await plain.close()
    }
  })

  it('tells a server without JetStream from one that does not respond, or that reports an error', async () => {
    const plain = await Nats.make()
    const responder = await connect({ servers: plain.address, timeout: 60_000 })
    try {
      await rejects(plain.open(), /has no JetStream for this account\. Start it with -js/)

      using timeouts = rescheduleTimers(LONG_TIMEOUT_MS)
      const requests = responder.subscribe('$JS.API.INFO')[Symbol.asyncIterator]()
      await responder.flush()
      const unanswered = plain.open({ timeout: LONG_TIMEOUT_MS })
      await requests.next()
      timeouts.fire()
      await rejects(
        unanswered,
        new RegExp(`did not respond to a JetStream request within ${LONG_TIMEOUT_MS} ms`),
      )

      const refused = plain.open()
      const error = { code: 503, err_code: 10_008, description: 'JetStream system temporarily unavailable' }
      const { value: request } = await requests.next()
      request.respond(JSON.stringify({ error }))
      await rejects(refused, /could not handle a JetStream request: JetStream system temporarily unavailable/)
    } finally {
      await responder.close()
      await plain.close()
    }
  })

  it('accepts existing streams and consumers with other settings', async () => {
    const options = nats().createQueueOptions()
    const { name } = options
    const connection = await connect({ servers: nats().address })
    const { streams, consumers } = await jetstreamManager(connection, { timeout: 60_000 })
    await streams.add({
      name: `czmq-${name}-tasks`,
      subjects: [`czmq.${name}.task.>`],
      retention: 'workqueue',
      storage: 'memory',
    })
    await consumers.add(`czmq-${name}-tasks`, {
      durable_name: 'engines',
      ack_policy: 'explicit',
      ack_wait: 5e9,
    })
    await streams.add({
      name: `czmq-${name}-results`,
      subjects: [`czmq.${name}.result.>`, `czmq.${name}.batch.>`],
      max_age: 60e9,
    })
    await using queue = await JetStreamQueue.open(options)
    await using engines = await Engines.start({ count: 1 })
    const end = new AbortController()
    const served = queue.serve(engines, { signal: end.signal })
    deepEqual(await queue.map(square, [1, 2, 3], { id: 'a', keep: 120_000 }).toArray(), [1, 4, 9])
    equal((await streams.info(`czmq-${name}-results`)).config.max_age, 120e9)
    end.abort()
    await served
    await connection.close()
  })

  it('rejects a batch without an id, and invalid options', async () => {
    await using queue = await nats().open()
    const map = (options: object) => () => queue.map(square, [1], options as { id: string }).toArray()
    await rejects(async () => map({})(), /^TypeError: A batch needs an id/)
    await rejects(async () => map({ id: '\ud800' })(), /contains a lone surrogate/)
    await rejects(async () => map({ id: 'a', window: 0 })(), /^RangeError: window must be/)
    await rejects(async () => map({ id: 'a', signal: 1 })(), /^TypeError: signal must be an AbortSignal/)
    await rejects(queue.serve([] as never), /^TypeError: serve takes engines/)
  })

  it('asks for an id if a batch has no options object', async () => {
    await using queue = await nats().open()
    const advice = /^TypeError: A batch needs an id.* \{ id: 'night-17' \} as the third argument$/
    for (const options of [undefined, null, 'night-17'] as never[]) {
      throws(() => queue.map(square, [1], options), advice)
      throws(() => queue.starmap(square, [[1]], options), advice)
      await rejects(queue.submit(square, [1], options), advice)
    }
  })

  it('rejects pending reads when the queue is closed', async () => {
    const queue = await nats().open()
    const results = queue.map(square, [1], { id: 'a' }).toArray()
    const refused = rejects(results, /The queue was closed/)
    await queue.close()
    await refused
  })

  it('closes even if the server is unreachable', async () => {
    const gone = await Nats.make('-js')
    const queue = await gone.open()
    await gone.close()
    await queue.close()
  })

  it('runs the durable.ts example', async () => {
    const example = join(import.meta.dirname, '../../examples/durable.ts')
    const args = [...TYPESCRIPT_FLAGS, example, nats().address]
    const { stdout } = await run(process.execPath, args, { timeout: 60_000 })
    equal(stdout, '1\n4\n9\n')
  })

  it('runs the durable-resume.ts example, with the output that the manual shows', async () => {
    const example = join(import.meta.dirname, '../../examples/durable-resume.ts')
    const args = [...TYPESCRIPT_FLAGS, example, nats().address]
    const { stdout } = await run(process.execPath, args, { timeout: 60_000 })
    const manual = await readFile(join(import.meta.dirname, '../../docs/queues.md'), 'utf8')
    equal(stdout, /```text\n(.*?)```/s.exec(manual)?.[1])
  })
})
