import assert from 'node:assert/strict'
import { until } from '../../../../test/helpers/until.ts'
import { batch, type Context, expose, Nameserver, oneway, ping, type Remote } from '../../src/index.ts'
import { withStoppedClock } from '../helpers/clock.ts'
import { useFixtures } from '../helpers/fixtures.ts'
import { collect } from '../helpers/serve.ts'
import { TRANSPORTS } from '../helpers/transports.ts'

interface Log {
  write(value: unknown): unknown
}

const createValue = () => ({
  lines: ['one'],
  map: new Map([['key', { count: 1 }]]),
  set: new Set([1]),
  bytes: [Buffer.from([1]), new Uint16Array([1])],
  view: new DataView(new Uint8Array([1]).buffer),
})

function change({ lines, map, set, bytes, view }: ReturnType<typeof createValue>): void {
  lines.length = 0
  for (const each of map.values()) each.count++
  set.clear()
  for (const each of bytes) each.fill(0)
  view.setUint8(0, 0)
}

const WAYS: Record<string, (log: Remote<Log>, value: unknown) => unknown> = {
  'a call': (log, value) => log.write(value),
  'a one-way call': (log, value) => oneway(log).write(value),
  'a batch': (log, value) => batch(log, (each) => [each.write(value)]),
}

for (const { name, options } of TRANSPORTS)
  describe(`arguments that are changed after their call, over ${name}`, () => {
    const { also, context, daemon: start } = useFixtures()

    async function serve(): Promise<{ com: Context; address: string; written: unknown[] }> {
      const { address: nameserver } = also(await Nameserver.start({ address: 'tcp://127.0.0.1:*' }))
      const daemon = await start({ ...options, nameserver })
      const written: unknown[] = []
      daemon.provide('com.foo.log', { write: (value: unknown) => void written.push(value) })
      await daemon.registered
      return { com: context({ ...options, nameserver }), address: daemon.address, written }
    }

    for (const [way, send] of Object.entries(WAYS))
      it(`arrive unchanged if ${way} waits for a lookup or a connection`, () =>
        withStoppedClock(async (advance) => {
          const { com, address, written } = await serve()
          const located = await com.locate<Log>('com.foo.log')
          advance(10_001)
          const unconnected = context(options).connect<Log>(address, 'com.foo.log')
          for (const log of [com.proxy<Log>('name:com.foo.log'), located, unconnected]) {
            const value = createValue()
            const sent = send(log, value)
            change(value)
            await sent
          }
          await until(() => written.length === 3)
          assert.deepEqual(written, Array(3).fill(createValue()))
        }))

    it('arrive unchanged with ZeroJSON 1.0', async () => {
      const { com, address, written } = await serve()
      const lines = ['one']
      const sent = com.connect<Log>(address, 'com.foo.log', { version: '1.0' }).write(lines)
      lines.length = 0
      await sent
      assert.deepEqual(written, [['one']])
    })

    it('arrive unchanged if they are sent in parts', async () => {
      const { com, address, written } = await serve()
      const log = com.connect<Log>(address, 'com.foo.log')
      await ping(log)
      const picture = Buffer.alloc(5_000_000)
      await Promise.all([1, 2, 3].map((number) => log.write(picture.fill(number))))
      assert.ok(written.every((each, index) => picture.fill(index + 1).equals(each as Buffer)))
    })

    it('keep their references and streams, and are refused if they are circular', async () => {
      const { com, written } = await serve()
      const counter = expose({
        count: 0,
        add(): number {
          return ++this.count
        },
      })
      const rows = {
        async *[Symbol.asyncIterator]() {
          yield 1
        },
      }
      await com.proxy<Log>('name:com.foo.log').write({ counter, rows })
      const received = written[0] as { counter: Remote<typeof counter>; rows: AsyncIterable<number> }
      assert.deepEqual(
        [await received.counter.add(), counter.count, await collect(received.rows)],
        [1, 1, [1]],
      )

      const circular: unknown[] = []
      circular.push(circular, { circular })
      await assert.rejects(async () => com.proxy<Log>('name:com.foo.log').write(circular), TypeError)
    })
  })
