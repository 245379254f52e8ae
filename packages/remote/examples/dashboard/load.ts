// Simulates customers, with a load that rises and falls.

import { Context } from '@czmq/remote'
import type { payments, stock } from './services.ts'

const TICK_MS = 100

export async function startLoad(nameserver: string): Promise<AsyncDisposable> {
  const context = new Context({ nameserver, balance: 'roundRobin' })
  const shares = await context.locate<typeof stock>('com.shop.stock')
  const bank = await context.locate<ReturnType<typeof payments>>('com.shop.payments')
  const timer = setInterval(() => {
    void Promise.allSettled([
      ...makeCalls(80, 70, () => shares.price(Math.random() < 0.002 ? 'XYZ' : 'ZMQ')),
      ...makeCalls(10, 110, () => shares.symbols()),
      ...makeCalls(16, 45, () => bank.charge('ada', 5)),
      ...makeCalls(8, 130, () => bank.balance('ada')),
    ])
  }, TICK_MS)
  return {
    [Symbol.asyncDispose]() {
      clearInterval(timer)
      return context.close()
    },
  }
}

/** Makes the calls of one tick, for `rate` calls a second on average, in waves of `period` seconds. */
function makeCalls(rate: number, period: number, call: () => PromiseLike<unknown>): PromiseLike<unknown>[] {
  const wave = 1 + 0.5 * Math.sin((2 * Math.PI * performance.now()) / (1000 * period))
  return Array.from({ length: Math.floor((rate * wave * TICK_MS) / 1000 + Math.random()) }, call)
}
