// test/package/remote-tools tests these decorators as compiled by TypeScript, in NestJS.
import assert from 'node:assert/strict'
import { once } from 'node:events'
import {
  behavior,
  expose,
  idempotent,
  introspect,
  invoke,
  method,
  oneway,
  provides,
} from '../../src/index.ts'
import { useFixtures } from '../helpers/fixtures.ts'

type Decorator = (prototype: object, name: string, descriptor: PropertyDescriptor) => unknown

/** Applies decorators as `experimentalDecorators` does: the last one first. */
function decorate(target: object, name: string, ...decorators: Decorator[]): void {
  let descriptor = Object.getOwnPropertyDescriptor(target, name) as PropertyDescriptor
  for (const each of decorators.reverse()) descriptor = each(target, name, descriptor) ?? descriptor
  Object.defineProperty(target, name, descriptor)
}

const wrap: Decorator = (_prototype, _name, { value }) => ({
  value(...args: unknown[]) {
    return `(${Reflect.apply(value, this, args)})`
  },
})

describe('with experimentalDecorators', () => {
  const { daemon: start, context } = useFixtures()

  it('members are exposed, inherited and wrapped as with standard decorators', async () => {
    class Base {
      #level = 1
      price(symbol: string): number {
        return symbol.length
      }
      log(): void {}
      hidden(): void {}
      get level(): number {
        return this.#level
      }
      set level(value: number) {
        this.#level = value
      }
    }
    class Stock extends Base {}
    decorate(Base.prototype, 'price', wrap, method({ doc: 'In cents' }), idempotent)
    decorate(Base.prototype, 'log', oneway)
    decorate(Base.prototype, 'level', method)
    behavior({ instance: 'session' })(Base)
    provides('com.foo.stock')(Stock)
    const daemon = await start()
    daemon.provide(Stock)
    daemon.provide('com.foo.settable', Stock, { methods: { level: { settable: true } } })
    const com = context()
    const stock = com.connect<Stock>(daemon.address, 'com.foo.stock')
    const { methods, attributes } = await introspect(stock)
    assert.deepEqual([Object.keys(methods), attributes], [['price', 'log'], ['level']])
    assert.deepEqual([methods.price?.idempotent, methods.log?.oneway], [true, true])
    assert.equal(await invoke(stock, 'price', { symbol: 'ZMQ' }), '(3)')
    await assert.rejects(invoke(stock, '=level', [2]), /cannot be set/)
    const settable = com.connect<Stock>(daemon.address, 'com.foo.settable')
    await invoke(settable, '=level', [2])
    assert.equal(await settable.level, 2)
  })

  it("the 'settable' option works for a setter of a plain object", async () => {
    let level = 1
    const accessor = { enumerable: true, get: () => level, set: (value: number) => (level = value) }
    const object = Object.defineProperties({ fixed: 1 }, { level: accessor, hidden: accessor })
    const daemon = await start()
    const methods = { level: { settable: true }, fixed: { settable: true }, hidden: {} }
    daemon.provide('com.foo.plain', object as Record<keyof typeof methods, number>, { methods })
    const proxy = context().connect(daemon.address, 'com.foo.plain')
    await invoke(proxy, '=level', [2])
    assert.equal(level, 2)
    for (const name of ['=fixed', '=hidden']) await assert.rejects(invoke(proxy, name, [3]), /cannot be set/)
  })

  it('fields and static methods are rejected', () => {
    class Stock {
      count = 0
      static make(): void {}
    }
    assert.throws(() => Reflect.apply(method, null, [Stock.prototype, 'count', undefined]), /The field count/)
    assert.throws(() => decorate(Stock, 'make', method), /make cannot be exposed/)
  })

  it('expose() warns about a method that is named like a NestJS lifecycle hook', async () => {
    const warned = once(process, 'warning')
    expose({ onModuleInit: () => 1 })
    assert.match(String((await warned)[0]), /invoke\(proxy, 'onModuleInit'\)/)
  })

  it('a proxy has the lifecycle hooks of NestJS only in a program without reflect-metadata', () => {
    const proxy = context().connect('tcp://127.0.0.1:1', 'com.foo.stock')
    const hooks = ['onModuleInit', 'onApplicationBootstrap', 'onModuleDestroy', 'beforeApplicationShutdown']
    const types = (): Set<string> =>
      new Set(
        [proxy, oneway(proxy)].flatMap((each) =>
          [...hooks, 'onApplicationShutdown'].map((hook) => typeof Reflect.get(each, hook)),
        ),
      )
    assert.deepEqual(types(), new Set(['function']))
    Reflect.set(Reflect, 'getMetadata', () => undefined)
    try {
      assert.deepEqual(types(), new Set(['undefined']))
    } finally {
      Reflect.deleteProperty(Reflect, 'getMetadata')
    }
  })
})
