// The messages in these tests are laid out as 0.3.12 stores them.

import { deepEqual, equal } from 'node:assert/strict'
import { createHash } from 'node:crypto'
import { jetstream, jetstreamManager } from '@nats-io/jetstream'
import { connect, type NatsConnection } from '@nats-io/transport-node'
import { Engines, module, Table, tuple } from '../../src/index.ts'
import { packValue } from '../../src/jetstream/payload.ts'
import type { JetStreamQueue } from '../../src/jetstream.ts'
import { MASK_TYPE, setColumnType } from '../../src/message/columns.ts'
import { KIND } from '../../src/message/message.ts'
import { pack } from '../../src/message/writer.ts'
import { resolveFunction } from '../../src/tasks/source.ts'
import { describeNats } from './nats.ts'

interface StoredItem {
  item: unknown
  args?: unknown[]
  /** The fields of the task from `item` onwards. */
  fields: object
  frames?: Uint8Array[]
}

const { format } = module<{ format(item: unknown, ...rest: unknown[]): string }>('node:util')

const MASK = setColumnType(new Uint8Array([0, 1]), MASK_TYPE)
const TIMES = new Table({
  at: setColumnType([new Date(5)], 'datetime:Asia/Tokyo'),
  x: setColumnType(['a'], 'str'),
})
const TIMES_FRAMES = [new Uint8Array(new Float64Array([5]).buffer)]
const TIMES_TAG = [
  'table',
  1,
  [
    ['at', 'date', { $: ['array', 1, 'Float64Array'] }],
    ['x', 'values', ['a']],
  ],
]

const ITEMS = {
  number: { item: 2, fields: { item: 2 } },
  args: { item: 2, args: [3], fields: { item: null, text: '2', args: '[3]', argFrames: 0 } },
  tuple: { item: tuple([1]), fields: { item: null, text: '{"$":["tuple",[1]]}' } },
  table: {
    item: new Table({ x: ['a'] }),
    fields: { item: null, text: '{"$":["table",1,[["x","values",["a"]]]]}' },
  },
  mask: { item: MASK, fields: { item: { $: ['array', 1, 'Uint8Array'] } }, frames: [MASK] },
  'mask in args': {
    item: 2,
    args: [MASK],
    fields: { item: null, text: '2', args: '[{"$":["array",1,"Uint8Array"]}]', argFrames: 1 },
    frames: [MASK],
  },
  times: {
    item: TIMES,
    fields: { item: null, text: JSON.stringify({ $: TIMES_TAG, types: [null, 'str'] }) },
    frames: TIMES_FRAMES,
  },
  // Its worker hashes a new task as it is. The zone is not among the types, on which that worker would fail
  'times from its worker': {
    item: TIMES,
    fields: {
      item: null,
      text: JSON.stringify({ $: TIMES_TAG, types: [null, 'str'], $zones: ['Asia/Tokyo', null] }),
    },
    frames: TIMES_FRAMES,
  },
} satisfies Record<string, StoredItem>

function packResult({ fields, frames = [] }: StoredItem): Buffer {
  const hash = createHash('sha256').update(`,${JSON.stringify(fields).slice(1)}`)
  for (const frame of frames) hash.update(frame)
  const fingerprint = Number.parseInt(hash.digest('hex').slice(0, 12), 16) + 1
  return packValue(1, fingerprint, { frames: [Buffer.from('"stored"')] })
}

describeNats('a queue that 0.3.12 has stored', (nats) => {
  let client: NatsConnection
  let queue: JetStreamQueue
  before(async () => {
    client = await connect({ servers: nats().address, timeout: 60_000 })
    queue = await nats().open({ name: 'jobs' })
    await queue.submit(format, [], { id: 'first' })
  })
  after(() => Promise.all([queue.close(), client.close()]))

  const publish = (subject: string, data: Uint8Array) =>
    jetstream(client, { timeout: 60_000 }).publish(`czmq.jobs.${subject}`, data)

  for (const [kind, stored] of Object.entries<StoredItem>(ITEMS))
    it(`yields the stored result for ${kind}`, async () => {
      const id = kind.replaceAll(' ', '-')
      await publish(`result.${id}.0`, packResult(stored))
      deepEqual(await queue.map(format, [stored.item], { id, args: stored.args }).toArray(), ['stored'])
    })

  it('keeps and runs a waiting task that has a second definition', async () => {
    const { name, language, definition: newer } = resolveFunction(format)
    const definition = { kind: 'module', module: '(not a module)', path: [] }
    const head = { name, language, definition, retries: 3, timeout: null, newer, use: 'map' }
    const body = JSON.stringify({ ...head, ...ITEMS.args.fields })
    const { seq } = await publish('task.waiting.0', Buffer.concat(pack({ kind: KIND.RUN, task: 0, body })))

    await queue.submit(format, [2], { id: 'waiting', args: [3] })
    const { streams } = await jetstreamManager(client, { timeout: 60_000 })
    equal((await streams.info('czmq-jobs-tasks')).state.last_seq, seq)

    await using engines = await Engines.start({ count: 1 })
    await using worker = await nats().open({ name: 'jobs' })
    void worker.serve(engines)
    deepEqual(await queue.results('waiting').toArray(), ['2 3'])
  })
})
