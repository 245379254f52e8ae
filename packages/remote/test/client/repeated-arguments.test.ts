import assert from 'node:assert/strict'
import { setImmediate } from 'node:timers/promises'
import { Busy, batch, type Context, call, current, expose, ping } from '../../src/index.ts'
import { useFixtures } from '../helpers/fixtures.ts'
import { TRANSPORTS } from '../helpers/transports.ts'
import { UnreliableLine } from '../helpers/unreliable-line.ts'

const createValue = () => ({
  rows: [1],
  bytes: Buffer.from('aaaa'),
  day: new Date(0),
  page: new URL('http://localhost/1'),
})
type Value = ReturnType<typeof createValue>

/** Makes a call, and changes its argument at once. */
async function sendAndChange(send: (value: Value) => PromiseLike<unknown>): Promise<void> {
  const value = createValue()
  const sent = send(value)
  value.rows.length = 0
  value.bytes.fill('b')
  value.day.setTime(1)
  value.page.pathname = '2'
  await sent
}

for (const { name, options } of TRANSPORTS)
  describe(`a call that is repeated or delayed, over ${name}`, () => {
    const { also, context, daemon: start } = useFixtures()

    async function connect(com: Context = context({ ...options, patience: 60_000 })) {
      const stored: unknown[] = []
      const insert = (value: unknown): void => void stored.push(value)
      let isBusy = false
      const service = {
        insert,
        insertAtSecondAttempt(value: unknown, done?: () => void): unknown {
          isBusy = !isBusy
          if (isBusy) throw new Busy('Later', { retry: 1 })
          insert(value)
          return done ? done() : current().annotations.note
        },
        table: () => expose({ insert }),
        read: () => Buffer.from('data'),
      }
      const daemon = await start(options)
      daemon.provide('com.foo.store', service)
      const line = also(new UnreliableLine(daemon.address))
      const store = com.connect<typeof service>(await line.start(), 'com.foo.store')
      await ping(store)
      return { com, line, store, stored }
    }

    it('keeps its arguments in a retry, also beside a callback or an annotation', async () => {
      const { store, stored } = await connect()
      const note = Buffer.from('note')
      const noted = call(store, { annotations: { note } })
      await sendAndChange(async (value) => assert.deepEqual(await noted.insertAtSecondAttempt(value), note))
      await sendAndChange(async (value) => assert.equal(await store.insertAtSecondAttempt(value, () => 7), 7))
      assert.deepEqual(stored, [createValue(), createValue()])
    })

    it('keeps its arguments if it is sent again on a new connection', async () => {
      const { line, store, stored } = await connect()
      line.loseNext('insert')
      await sendAndChange((value) => store.insert(value))
      line.loseNext('insert')
      await sendAndChange((value) => batch(store, (each) => [each.insert(value)]))
      assert.deepEqual([stored, line.lossCount], [[createValue(), createValue()], 2])
    })

    it('keeps its arguments behind a hook that waits, also in a chain', async () => {
      const { com, store, stored } = await connect()
      com.use((_, next) => setImmediate().then(next))
      await sendAndChange((value) => store.insert(value))
      await sendAndChange((value) => store.table().insert(value))
      assert.deepEqual(stored, [createValue(), createValue()])
    })

    it('keeps the arguments with which a batch has recorded it', async () => {
      const { store, stored } = await connect()
      const row = { id: 0 }
      await batch(store, (each) => [1, 2].map((id) => each.insert(Object.assign(row, { id }))))
      assert.deepEqual(stored, [{ id: 1 }, { id: 2 }])
    })

    it('sends what a hook has added before each next()', async () => {
      const { com, store, stored } = await connect()
      com.use(async ({ args }, next) => {
        for (const key of ['old', 'new']) {
          await setImmediate()
          Object.assign((args as object[])[0] ?? {}, { key })
          await next()
        }
      })
      await store.insert({})
      assert.deepEqual(stored, [{ key: 'old' }, { key: 'new' }])
    })

    it("gives a local step of a chain the caller's own objects", async () => {
      const { store } = await connect()
      const target = Buffer.alloc(4)
      await (store.read() as unknown as { copy(to: Buffer): Promise<number> }).copy(target)
      assert.equal(String(target), 'data')
    })
  })
