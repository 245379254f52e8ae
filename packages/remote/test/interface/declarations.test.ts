import assert from 'node:assert/strict'
import ts from 'typescript'
import {
  assign,
  behavior,
  type Daemon,
  idempotent,
  introspect,
  invoke,
  method,
  oneway,
  provides,
  type Schema,
} from '../../src/index.ts'
import { useFixtures } from '../helpers/fixtures.ts'

const positive: Schema<number> = {
  '~standard': {
    version: 1,
    vendor: 'the tests',
    validate: (value) =>
      Number(value) > 0 ? { value: Number(value) } : { issues: [{ message: 'too low' }] },
  },
}
const text: Schema<string> = {
  '~standard': { version: 1, vendor: 'the tests', validate: (value) => ({ value: String(value) }) },
}

/** A decorator that replaces the method with a wrapper, as many third-party decorators do. */
function logged<This, Args extends unknown[], Result>(
  body: (this: This, ...args: Args) => Result,
  _: ClassMethodDecoratorContext,
): (this: This, ...args: Args) => Result {
  return function (this: This, ...args) {
    return body.apply(this, args)
  }
}

describe('a subclass of a service class', () => {
  const { daemon: start, context } = useFixtures()
  let daemon: Daemon

  beforeEach(async () => {
    daemon = await start({ authentication: { policy: 'optional', validate: () => null } })
  })

  @provides('com.foo.accounts', { authentication: 'required', version: '1.4', data: { owner: 'ada' } })
  class Accounts {
    @method balance(): number {
      return 42
    }
  }

  it('inherits the authentication requirement, however the subclass is named or passed to provide()', async () => {
    @provides('com.foo.savings')
    class Savings extends Accounts {
      @method interest(): number {
        return 3
      }
    }
    class Plain extends Savings {}
    daemon.provide(Savings)
    daemon.provide('com.foo.named', Plain)
    daemon.provide('com.foo.object', new Plain())
    daemon.provide('com.foo.unsaid', Plain, { authentication: undefined } as object)
    daemon.provide('com.foo.old', inheritedWithoutClass(Accounts))
    const com = context()
    for (const name of daemon.interfaces)
      await assert.rejects(
        com.connect<Accounts>(daemon.address, name).balance(),
        { name: 'AccessDenied' },
        name,
      )
  })

  it('can override inherited settings', async () => {
    @provides('com.foo.open', { authentication: 'never', version: '2.0' })
    class Open extends Accounts {}
    daemon.provide(Open)
    const open = context().connect<Open>(daemon.address, 'com.foo.open')
    assert.equal(await open.balance(), 42)
    const { version, data } = await introspect(open)
    assert.deepEqual({ version, data }, { version: '2.0', data: { owner: 'ada' } })
  })

  it('inherits the interface name', async () => {
    class Better extends Accounts {}
    daemon.provide(Better, { authentication: 'never' })
    assert.deepEqual(daemon.interfaces, ['com.foo.accounts'])
  })

  it('inherits the per-session instance mode', async () => {
    @behavior({ instance: 'session' })
    class Basket {
      readonly #items: string[] = []
      @method add(item: string): string[] {
        this.#items.push(item)
        return this.#items
      }
    }
    @provides('com.foo.gifts')
    class Gifts extends Basket {}
    daemon.provide(Gifts)
    const [ada, bob] = [context(), context()].map((each) =>
      each.connect<Gifts>(daemon.address, 'com.foo.gifts'),
    )
    assert.deepEqual(await ada?.add('book'), ['book'])
    assert.deepEqual(await bob?.add('pen'), ['pen'])
  })

  it('keeps the declared options of a method that it overrides', async () => {
    const seen: unknown[] = []
    class Till {
      @method({ schema: { args: [positive] }, doc: 'Takes money', onError: (error) => seen.push(error) })
      @idempotent
      pay(price: number): unknown {
        return price
      }
      @oneway log(line: string): void {
        void line
      }
      @method({ args: ['one', 'other?'] }) sum(...all: number[]): number {
        return all.length
      }
    }
    class Better extends Till {
      @method override pay(price: number): unknown {
        return ['better', price]
      }
      @method({ oneway: false }) override log(line: string): string {
        return line
      }
      @method override sum(one: number, other: number = 1, third: number = 2): number {
        return one + other + third
      }
    }
    class Best extends Better {
      @method({ schema: { result: text } }) override pay(price: number): unknown {
        return price
      }
      override sum(one: number): number {
        return one
      }
    }
    daemon.provide('com.foo.better', Better)
    daemon.provide('com.foo.best', Best)
    const com = context()
    const better = com.connect<Better>(daemon.address, 'com.foo.better')
    assert.deepEqual(await better.pay(1), ['better', 1])
    await assert.rejects(async () => better.pay(-1), { name: 'BadRequest', message: /too low/ })
    assert.equal(await better.log('heard'), 'heard')
    assert.equal(await better.sum(1, 2, 3), 6)
    const { pay } = (await introspect(better)).methods
    assert.deepEqual([pay?.docstring, pay?.idempotent, seen.length], ['Takes money', true, 1])
    const best = com.connect<Best>(daemon.address, 'com.foo.best')
    assert.equal(await best.pay(1), '1')
    await assert.rejects(async () => best.pay(-1), { name: 'BadRequest', message: /too low/ })
    assert.deepEqual((await introspect(best)).methods.sum?.optional_arguments, ['other'])
  })

  it('can make an inherited attribute read-only', async () => {
    class Settings {
      @method accessor limit = 1
    }
    class Fixed extends Settings {
      @method override get limit(): number {
        return 2
      }
      override set limit(_: number) {
        assert.fail('it was set')
      }
    }
    daemon.provide('com.foo.settings', Settings)
    daemon.provide('com.foo.fixed', Fixed)
    const com = context()
    const [settings, fixed] = ['com.foo.settings', 'com.foo.fixed'].map((each) =>
      com.connect<Settings>(daemon.address, each),
    )
    assert(settings && fixed)
    await assign(settings, 'limit', 5)
    assert.deepEqual([await settings.limit, await fixed.limit], [5, 2])
    await assert.rejects(assign(fixed, 'limit', 5), { message: /cannot be set/ })
  })
})

/** Creates a subclass like `util.inherits`, which links the prototypes but not the constructors. */
function inheritedWithoutClass(base: new () => object): new () => object {
  function Old(this: object): void {
    Object.setPrototypeOf(this, Old.prototype as object)
  }
  Object.setPrototypeOf(Old.prototype, base.prototype as object)
  return Old as unknown as new () => object
}

describe('the factory of a service class', () => {
  const { daemon: start, context } = useFixtures()

  @behavior({ create: (Class) => new Class('made') })
  class Users {
    readonly #database: string
    constructor(database: unknown) {
      this.#database = String(database)
    }
    @method from(): string {
      return this.#database
    }
  }

  it('is inherited by subclasses, and receives the subclass', async () => {
    class Admins extends Users {
      @method override from(): string {
        return `admins, ${super.from()}`
      }
    }
    const daemon = await start()
    daemon.provide('com.foo.admins', Admins)
    assert.equal(await context().connect<Users>(daemon.address, 'com.foo.admins').from(), 'admins, made')
  })

  it('may return an instance of the base class for a subclass that overrides no method', async () => {
    @behavior({ create: async () => new Fixed('fixed') })
    class Fixed extends Users {}
    class Same extends Fixed {}
    class Other extends Fixed {
      override from(): string {
        return 'other'
      }
    }
    const daemon = await start()
    daemon.provide('com.foo.same', Same)
    daemon.provide('com.foo.other', Other)
    const com = context()
    assert.equal(await com.connect<Users>(daemon.address, 'com.foo.same').from(), 'fixed')
    await assert.rejects(com.connect<Users>(daemon.address, 'com.foo.other').from(), {
      type: 'ConfigurationError',
      message: /Other overrides 'from'.*\(Class\) => new Class\(\)/,
    })
  })
})

describe('a decorator above or below @method', () => {
  const { daemon: start, context } = useFixtures()

  it('preserves the method and its options', async () => {
    @provides('com.foo.stock')
    class Stock {
      @method @logged below(one: number): number {
        return one
      }
      @logged @method above(one: number, other: number = 1): number {
        return one + other
      }
      @idempotent @logged @method({ schema: { args: [positive] } }) far(one: number): number {
        return one
      }
    }
    const daemon = await start()
    daemon.provide(Stock)
    const stock = context().connect<Stock>(daemon.address, 'com.foo.stock')
    assert.deepEqual([await stock.below(1), await stock.above(1), await stock.far(1)], [1, 2, 1])
    assert.equal(await invoke(stock, 'above', { other: 2, one: 1 }), 3)
    assert.equal((await introspect(stock)).methods.far?.idempotent, true)
    await assert.rejects(async () => stock.far(-1), { message: /too low/ })
  })

  it('preserves the method in code compiled by TypeScript, even if a class decorator replaces the class', async () => {
    const source = `
      const replaced = (Class) => class extends Class {}
      class Stock { @logged @method price() { return 42 } }
      @replaced @provides('com.foo.replaced', { authentication: 'required' }) class Replaced {
        @logged @method price() { return 43 }
      }
      return [Stock, Replaced]`
    const { outputText } = ts.transpileModule(source, { compilerOptions: { target: ts.ScriptTarget.ES2022 } })
    const make = new Function('logged', 'method', 'provides', outputText) as (
      ...decorators: unknown[]
    ) => (new () => { price(): number })[]
    const [Stock, Replaced] = make(logged, method, provides)
    assert(Stock && Replaced)
    const daemon = await start({ authentication: { policy: 'optional', validate: () => null } })
    daemon.provide('com.foo.stock', Stock)
    daemon.provide(Replaced)
    const com = context()
    assert.equal(await com.connect<{ price(): number }>(daemon.address, 'com.foo.stock').price(), 42)
    await assert.rejects(com.connect<{ price(): number }>(daemon.address, 'com.foo.replaced').price(), {
      name: 'AccessDenied',
    })
    daemon.provide('com.foo.open', Replaced, { authentication: 'never' })
    assert.equal(await com.connect<{ price(): number }>(daemon.address, 'com.foo.open').price(), 43)
  })
})
