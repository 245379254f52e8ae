import assert from 'node:assert/strict'
import { console as printed } from 'node:inspector'
import {
  ConfigurationError,
  Context,
  Daemon,
  type DaemonOptions,
  method,
  type Remote,
  RemoteError,
} from '@czmq/remote'
import { collectGarbage } from '../../../../test/helpers/gc.ts'
import { until } from '../../../../test/helpers/until.ts'
import { useFixtures } from '../helpers/fixtures.ts'

const config = { database: { user: 'admin', password: 'in the module' } }

interface User {
  name: string
  password: string
  account: { token: string; limit: number }
}

class Bank {
  readonly #secret = 'in the object'

  @method async pay(user: User, amount: number, csv: Uint8Array): Promise<void> {
    const copied = `Basic ${user.password}`
    const list = [1, 'two', { three: [3] }]
    await Promise.resolve()
    this.#check(this.#secret, `is ${config.database.password}`, user.account.token, [
      copied,
      list,
      csv,
      amount,
    ])
  }

  #check(one: string, other: string, third: string, rest: unknown[]): void {
    const key = 'abc'
    const made = 'nobody says 0af7651916cd43dd8448eb211c80319c'
    const when = new Date(5)
    const self = new Proxy({}, { get: () => assert.fail('a proxy was asked') })
    const late = {
      get soon(): never {
        return assert.fail('a getter was called')
      },
      now: true,
    }
    if (rest.length > 0) throw new TypeError('refused')
    void [one, other, third, key, made, when, self, late]
  }
}

/**
 * A service that copies its secrets to variables with harmless names. None of the copies may appear in a
 * stack.
 */
class Shop {
  readonly #settings = { dsn: 'Server=db;Uid=sa;Pwd=Tr0ub4dor' }

  @method order(headers: Record<string, string>, database: string, cvc: number): void {
    const pw = 'Hunter2'
    const apiKey = Buffer.from('in bytes')
    const scheme = headers.authorization?.split(' ')[1]
    const who = Buffer.from(String(scheme), 'base64').toString()
    const seen = [who, pw.toLowerCase(), cvc, `number ${cvc}`, String(cvc)]
    const more = [new URL(database).password, apiKey.toString(), this.#settings.dsn.slice(-9)]
    const written = ['x-token: zebra', '{"password":"zebra"}', 'Bearer zebra', 'sa:zebra@tcp(db)/shop']
    const author = 'Ada'
    const left = [cvc + 1, 'shop']
    if (cvc > 0) throw new TypeError('refused')
    void [seen, more, written, author, left]
  }
}

describe('local variables in stack traces', () => {
  const { also } = useFixtures()
  // Use the built package. Variables are captured only for scripts outside the package's folder, and tests
  // are bundled with the sources
  const start = async (options: Partial<DaemonOptions>): Promise<Daemon> =>
    also(await Daemon.start({ address: 'tcp://127.0.0.1:*', grace: 1000, ...options }))
  const context = (): Context => also(new Context({ timeout: 90_000, connectTimeout: 30_000 }))
  const user = { name: 'Ada', password: 'as argument', account: { token: 'inside of it', limit: 5 } }

  const bankOf = async (options: Partial<DaemonOptions>): Promise<Remote<Bank>> => {
    const daemon = await start(options)
    daemon.provide('com.foo.bank', Bank)
    return context().connect<Bank>(daemon.address, 'com.foo.bank')
  }
  const stackOf = async (bank: Remote<Bank>): Promise<string> => {
    const error = await bank.pay(user, 7, new Uint8Array(3)).catch((problem: unknown) => problem)
    assert(error instanceof RemoteError && error.type === 'TypeError')
    return error.remoteStack ?? ''
  }

  it("are included with stacks: 'variables', and secret values are hidden whatever the variable is named", async () => {
    const stack = await stackOf(await bankOf({ stacks: 'variables' }))
    const [, ...lines] = stack.slice(stack.indexOf('\n  variables:')).trim().split('\n')
    assert.equal(lines.length, 2, stack)
    for (const expected of [
      'one = (hidden), other = (hidden), third = (hidden), rest = [(hidden), [1, "two", {…}], Uint8Array(3), 7]',
      'key = (hidden)',
      'made = (hidden)',
      'when = 5',
      'self = (proxy)',
      'late = {now: true}',
    ])
      assert(lines[0]?.includes(expected), `${expected} in ${lines[0]}`)
    for (const expected of [
      'user = {name: "Ada", password: (hidden), account: {token: (hidden), limit: 5}}',
      'amount = 7',
      'csv = Uint8Array(3)',
      'copied = (hidden)',
      'list = [1, "two", {three: […]}]',
    ])
      assert(lines[1]?.includes(expected), `${expected} in ${lines[1]}`)
    for (const secret of ['in the module', 'in the object', 'as argument', 'inside of it', '0af76519'])
      assert(!stack.includes(secret), `${secret} is told`)
  })

  it('leave out a variable that has no value yet, and show the others', async () => {
    const daemon = await start({ stacks: 'variables' })
    const till = {
      total(amount: number): number {
        if (amount < 0) throw new RangeError('refused')
        const tax = amount / 5
        return amount + tax
      },
    }
    daemon.provide('com.foo.till', till)
    const proxy = context().connect<typeof till>(daemon.address, 'com.foo.till')
    const error = await proxy.total(-1).catch((problem: unknown) => problem)
    assert(error instanceof RemoteError)
    assert.equal(error.remoteStack?.split('\n  variables:\n')[1]?.trim(), 'total: amount = -1')
  })

  it('hide copies and parts of secrets, and the credentials in URLs', async () => {
    const daemon = await start({ stacks: 'variables' })
    daemon.provide('com.foo.shop', Shop)
    const shop = context().connect<Shop>(daemon.address, 'com.foo.shop')
    const headers = { authorization: 'Basic YWRhOmVuY2g=', accept: 'text/html' }
    const error = await shop
      .order(headers, 'postgres://admin:correct%20horse@db/shop', 4711)
      .catch((problem: unknown) => problem)
    assert(error instanceof RemoteError && error.type === 'TypeError')
    const [, variables] = (error.remoteStack ?? '').split('\n  variables:\n')
    const hidden = (count: number): string => `[${Array(count).fill('(hidden)').join(', ')}]`
    assert.equal(
      variables?.trim(),
      'order: headers = {authorization: (hidden), accept: "text/html"}, ' +
        'database = "postgres://(hidden)@db/shop", cvc = (hidden), pw = (hidden), apiKey = (hidden), ' +
        `scheme = (hidden), who = (hidden), seen = ${hidden(5)}, more = ${hidden(3)}, ` +
        `written = [(hidden), (hidden), (hidden), "(hidden)@tcp(db)/shop"], author = "Ada", left = [4712, "shop"]`,
    )
  })

  it("are omitted for a daemon without stacks: 'variables', and for errors thrown while no daemon captures variables", async () => {
    const daemon = await start({ stacks: 'variables' })
    assert.doesNotMatch(await stackOf(await bankOf({})), /variables:/)
    assert.equal(await stackOf(await bankOf({ stacks: false })), '')
    await daemon.close()
    const error = new Error('thrown afterwards')
    const later = await start({ stacks: 'variables' })
    await later.close()
    assert.throws(() => {
      throw error
    }, error)
    const last = await start({ stacks: 'variables' })
    last.provide('com.foo.thrower', { run: () => Promise.reject(error) })
    const thrower = context().connect<{ run(): void }>(last.address, 'com.foo.thrower')
    await assert.rejects(
      async () => thrower.run(),
      (problem: RemoteError) => !/variables:/.test(problem.remoteStack ?? 'variables:'),
    )
  })

  it('do not keep logged values from being garbage-collected', async () => {
    const daemon = await start({ stacks: 'variables' })
    const print = (): WeakRef<object>[] =>
      Array.from({ length: 20 }, () => {
        const value = { rows: new Uint8Array(1000) }
        // Like console.log, but without writing to the test output
        printed.log(value)
        return new WeakRef(value)
      })
    const areFreed = (values: readonly WeakRef<object>[]) => (): boolean => {
      collectGarbage()
      return values.every((each) => each.deref() === undefined)
    }
    const first = print()
    assert.equal(areFreed(first)(), false, 'nothing is kept, so this test shows nothing')
    await until(areFreed(first), { interval: 500 })
    assert.match(await stackOf(await bankOf({ stacks: 'variables' })), /variables:/)
    const last = print()
    await daemon.close()
    await until(areFreed(last), { interval: 500 })
  })

  it("cannot be enabled with stacks: 'all', which Daemon.start() rejects", async () => {
    await assert.rejects(Daemon.start({ address: 'inproc://x', stacks: 'all' as never }), ConfigurationError)
    await assert.rejects(Daemon.start({ address: 'nowhere', stacks: 'variables' }))
  })
})
