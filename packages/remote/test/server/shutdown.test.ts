import assert from 'node:assert/strict'
import { expose } from '../../src/index.ts'
import { opened } from '../helpers/opened.ts'

interface Order {
  total(): number
}
interface Shop {
  order(): Order
  closeAndOrder(): Order
  edit(editor: (order: Order) => unknown): unknown
}

describe('a daemon that drains', () => {
  const { context, daemon } = opened()

  async function start() {
    const service = await daemon({ grace: 60_000 })
    const order = () => expose({ total: () => 42 })
    service.provide('test.shop', {
      order,
      closeAndOrder() {
        void service.close()
        return order()
      },
      edit: (editor: (order: Order) => unknown) => editor(order()),
    })
    return { service, shop: context().connect<Shop>(service.address, 'test.shop') }
  }

  it('makes a call that was sent on the result of an earlier one', async () => {
    const { shop } = await start()
    assert.equal(await shop.closeAndOrder().total(), 42)
  })

  it('makes calls of the objects that a running call has passed to its caller', async () => {
    const { service, shop } = await start()
    const total = await shop.edit((order) => {
      void service.close()
      return order.total()
    })
    assert.equal(total, 42)
  })

  it('refuses calls of objects if no earlier call of their session runs', async () => {
    const { service, shop } = await start()
    const order = await shop.order()
    void service.close()
    await assert.rejects(async () => order.total(), { name: 'Moved' })
  })
})
