// The services of a small shop.

import { createHash } from 'node:crypto'
import { setTimeout } from 'node:timers/promises'
import { gzipSync } from 'node:zlib'
import { BadRequest, Busy, Daemon, type DaemonOptions, type Schema } from '@czmq/remote'

const PRICES = new Map([
  ['ZMQ', 42],
  ['TS', 6.02],
])

/** Simulates a database query that takes about this many milliseconds. */
const work = (milliseconds: number): Promise<void> =>
  setTimeout(milliseconds * (0.5 + Math.random() ** 3 * 2))

export const stock = {
  async price(symbol: string) {
    await work(3)
    const price = PRICES.get(symbol)
    if (price === undefined) throw new BadRequest(`There is no symbol ${symbol}; try ZMQ or TS`)
    return { symbol, price, currency: 'EUR', at: new Date() }
  },
  async symbols() {
    await work(15)
    return [...PRICES.keys()]
  },
  async *quotes() {
    for (;;)
      for (const [symbol, price] of PRICES) {
        yield { symbol, price: Number((price * (0.99 + Math.random() / 50)).toFixed(2)) }
        await setTimeout(50)
      }
  },
}

/** Payments that fail with the given probability. */
export const payments = (failures: number) => ({
  async charge(account: string, amount: number) {
    await work(failures > 0 ? 400 : 90)
    if (Math.random() < failures)
      throw Math.random() < 0.8
        ? Object.assign(new Error('The bank does not reply'), { code: 'ETIMEDOUT' })
        : new Busy('Too many')
    return { account, amount, accepted: true }
  },
  async balance(account: string) {
    await work(8)
    return { account, amount: 100 }
  },
})

// Usually a Standard Schema library creates this object: zod, valibot or arktype
const positive: Schema<number> = {
  '~standard': {
    version: 1,
    vendor: 'by hand',
    validate: (value) =>
      Number(value) > 0 ? { value: Number(value) } : { issues: [{ message: 'must be a positive number' }] },
  },
}

const files = {
  compress: (bytes: Uint8Array) => gzipSync(bytes),
  describe: (name: string, bytes: Uint8Array, algorithm = 'sha256') => ({
    name,
    size: bytes.length,
    digest: createHash(algorithm).update(bytes).digest('hex'),
  }),
}

export async function startServices(nameserver: string): Promise<AsyncDisposable> {
  const daemons: Daemon[] = []
  const start = async (
    service: string,
    metadata: string[],
    options: Partial<DaemonOptions> = {},
  ): Promise<Daemon> => {
    const common = { address: 'tcp://127.0.0.1:*', nameserver, metrics: true, grace: 0 }
    const daemon = await Daemon.start({ ...common, service, metadata, ...options })
    daemons.push(daemon)
    return daemon
  }
  for (const [index, region] of ['eu-west', 'us-east'].entries()) {
    const [one, other] = [
      await start(`/shop/stock/${index + 1}`, [region]),
      await start(`/shop/payments/${index + 1}`, [region, 'pci']),
    ]
    one.provide('com.shop.stock', stock, {
      doc: 'The prices of shares.',
      methods: {
        price: { idempotent: true, doc: 'The current price of a symbol, such as ZMQ.' },
        symbols: { idempotent: true, doc: 'All symbols.' },
        quotes: { doc: 'An endless stream of prices.' },
      },
    })
    other.provide('com.shop.payments', payments(index * 0.6), {
      methods: { charge: { schema: { args: [null, positive] } } },
    })
  }
  const storage = await start('/shop/files/1', ['eu-west'], { metrics: false })
  const upload = { attachments: ['bytes', null] } as const
  storage.provide('com.shop.files', files, { methods: { compress: upload, describe: upload } })
  const mail = await start('/shop/mail/1', ['us-east'])
  mail.provide('com.shop.mail', { send: (to: string, text: string) => `${to}: ${text}` })
  // This service accepts calls, but never replies
  mail.use(() => new Promise(() => {}))
  await Promise.all(daemons.map((each) => each.registered))
  return {
    async [Symbol.asyncDispose]() {
      await Promise.all(daemons.map((each) => each.close()))
    },
  }
}
