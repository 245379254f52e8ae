import assert from 'node:assert/strict'
import { current, expose, oneway } from '../../src/index.ts'
import { useFixtures } from '../helpers/fixtures.ts'

interface Order {
  total(): number
}
interface Shop {
  orders(): AsyncIterable<Order>
  stop(): void
  wait(): void
  order(): Order
  closeAndOrder(): Order
  edit(editor: (order: Order) => unknown): unknown
}

describe('a draining daemon', () => {
  const { context, daemon } = useFixtures()

  async function start() {
    const service = await daemon({ grace: 60_000 })
    const order = () => expose({ total: () => 42 })
    const [draining, gate] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()]
    service.provide('test.shop', {
      async *orders() {
        yield* [order(), order()]
        await gate.promise
      },
      async stop() {
        current().ending.addEventListener('abort', () => draining.resolve())
        await service.close()
      },
      wait: () => gate.promise,
      order,
      closeAndOrder() {
        void service.close()
        return order()
      },
      edit: (editor: (order: Order) => unknown) => editor(order()),
    })
    return {
      service,
      gate,
      draining: draining.promise,
      shop: context().connect<Shop>(service.address, 'test.shop'),
    }
  }

  it('executes a call that is pipelined on an earlier call', async () => {
    const { shop } = await start()
    assert.equal(await shop.closeAndOrder().total(), 42)
  })

  it('executes calls on objects that a running call has passed to its caller', async () => {
    const { service, shop } = await start()
    const total = await shop.edit((order) => {
      void service.close()
      return order.total()
    })
    assert.equal(total, 42)
  })

  it('executes calls on objects that a running stream yields', async () => {
    const { service, gate, shop } = await start()
    const totals: number[] = []
    for await (const order of shop.orders()) {
      void service.close()
      if (totals.push(await order.total()) === 2) gate.resolve()
    }
    assert.deepEqual(totals, [42, 42])
  })

  it('rejects a call on a remote object with Moved, even while one call awaits close() and a later one-way call runs', async () => {
    const { gate, draining, shop } = await start()
    const order = await shop.order()
    const stopped = shop.stop()
    oneway(shop).wait()
    await draining
    try {
      await assert.rejects(async () => order.total(), { name: 'Moved' })
    } finally {
      gate.resolve()
    }
    await stopped
  })

  it("rejects a call on a remote object with Moved if the caller's session has no running call", async () => {
    const { service, shop } = await start()
    const order = await shop.order()
    void service.close()
    await assert.rejects(async () => order.total(), { name: 'Moved' })
  })
})
