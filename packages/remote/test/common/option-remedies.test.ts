import assert from 'node:assert/strict'
import {
  AccessDenied,
  BadRequest,
  behavior,
  ConfigurationError,
  type DaemonOptions,
  invoke,
  MethodNotFound,
  method,
  type NameRecord,
  provides,
  type Schema,
} from '../../src/index.ts'
import { TestBed } from '../../src/testing.ts'
import { LONG_TIMEOUTS, useFixtures } from '../helpers/fixtures.ts'

const NAME = 'com.foo.store'
const store = { read: () => 'read', wipe: () => 'wiped' }
const positive: Schema = {
  '~standard': {
    version: 1,
    vendor: 'the tests',
    validate: (value) => (Number(value) > 0 ? { value } : { issues: [{ message: 'must be positive' }] }),
  },
}

/** Passes options as plain JavaScript does, without a type check. */
const unchecked = (options: unknown): never => options as never
const listNames = (records: NameRecord[]): string[] => records.map(({ service }) => service).sort()

/** Runs `action`, and resolves to the message of its `ConfigurationError`. */
async function provoke(action: () => unknown): Promise<string> {
  const error = await (async () => action())().then(null, (each: unknown) => each)
  assert(error instanceof ConfigurationError, String(error))
  return error.message
}

describe('the remedy in the error for a wrong option', () => {
  const { also } = useFixtures()
  const authentication = { policy: 'optional', validate: () => ({ name: 'Ada', roles: [] }) } as const

  async function start(daemon: Partial<DaemonOptions> = {}): Promise<TestBed> {
    return also(await TestBed.start({ daemon, context: LONG_TIMEOUTS }))
  }

  async function serve(target: object, options = {}, daemon?: Partial<DaemonOptions>): Promise<object> {
    const bed = await start(daemon)
    bed.daemon.provide(NAME, target, options)
    return bed.connect(NAME)
  }

  it('protects a method that had the option authentication', async () => {
    const message = await provoke(() =>
      serve({ ...store }, { methods: { wipe: { authentication: 'required' } } }, { authentication }),
    )
    assert.match(message, /use the daemon's rules, or the interface's option authentication$/)

    const rules = [{ deny: 'call', names: [`${NAME}.wipe`] }] as const
    const withRules = await serve({ ...store }, {}, { rules, otherwise: 'allow' })
    await assert.rejects(invoke(withRules, 'wipe'), AccessDenied)
    const withTokens = await serve({ ...store }, { authentication: 'required' }, { authentication })
    await assert.rejects(invoke(withTokens, 'wipe'), AccessDenied)
  })

  for (const [title, schema, remedy] of [
    ['is not in an object', positive, /must be of the form \{ args: \[schema, …\]/],
    ['is not in a list', { args: positive }, /'schema\.args' must be a list of schemas/],
    ['has the wrong key', { input: [positive] }, /Use only these: args, result$/],
  ] as const)
    it(`rejects an invalid value if the schema of @method ${title}`, async () => {
      const serveTill = (options: object): Promise<object> =>
        serve(
          class {
            @method(options) pay(price: number): number {
              return price
            }
          },
        )
      const message = await provoke(() => serveTill({ schema }))
      assert.match(message, remedy)
      await assert.rejects(invoke(await serveTill({ schema: { args: [positive] } }), 'pay', [-1]), BadRequest)
    })

  it('rejects an invalid result if its schema was outside the option schema', async () => {
    const serveTill = (options: object) => serve({ total: () => -1 }, { methods: { total: options } })
    const message = await provoke(() => serveTill({ result: positive }))
    assert.match(message, /as in schema: \{ result \}/)
    await assert.rejects(
      invoke(await serveTill({ schema: { result: positive } }), 'total'),
      /must be positive/,
    )
  })

  it('requires a token for a class with a misspelt option of @provides', async () => {
    const serveStore = (key: string): Promise<object> => {
      @provides(NAME, { [key]: 'required' })
      class Store {
        @method wipe(): string {
          return 'wiped'
        }
      }
      return serve(Store, {}, { authentication })
    }
    const message = await provoke(() => serveStore('auth'))
    const [, key = ''] = /Use only these: .*?(auth\w+)/.exec(message) ?? []
    await assert.rejects(invoke(await serveStore(key), 'wipe'), AccessDenied)
  })

  it('gives each call its own instance if @behavior got a string', async () => {
    async function countTwice(options: unknown): Promise<unknown[]> {
      @behavior(unchecked(options))
      class Counter {
        #count = 0
        @method count(): number {
          return ++this.#count
        }
      }
      const proxy = await serve(Counter)
      return [await invoke(proxy, 'count'), await invoke(proxy, 'count')]
    }
    const message = await provoke(() => countTwice('percall'))
    assert.match(message, /takes an object of options/)
    assert.deepEqual(await countTwice({ instance: 'percall' }), [1, 1])
  })

  it('hides a method behind a provided proxy', async () => {
    const methods = { wipe: false }
    const message = await provoke(async () => serve(await serve({ ...store }), { methods }))
    assert.match(message, /Set the option in the service that the proxy calls$/)

    const proxy = await serve(await serve({ ...store }, { methods }))
    await assert.rejects(invoke(proxy, 'wipe'), MethodNotFound)
    assert.equal(await invoke(proxy, 'read'), 'read')
  })

  it("denies every call if otherwise: 'deny' had no rules", async () => {
    assert.match(await provoke(() => start({ otherwise: 'deny' })), /set rules: \[\]$/)
    await assert.rejects(
      invoke(await serve(store, {}, { rules: [], otherwise: 'deny' }), 'read'),
      AccessDenied,
    )
  })

  describe('of a search', () => {
    /** Registers the services `/cpu` and `/gpu`, each with its name as a tag. */
    async function registerBoth(): Promise<TestBed> {
      const bed = await start({ service: '/cpu', metadata: ['cpu'] })
      const daemons = [bed.daemon, await bed.start({ service: '/gpu', metadata: ['gpu'] })]
      for (const each of daemons) each.provide(NAME, store)
      await Promise.all(daemons.map((each) => each.registered))
      return bed
    }

    it('selects services by name', async () => {
      const { context } = await registerBoth()
      const message = await provoke(() => context.list(unchecked({ name: '/gpu' })))
      assert.match(message, /Use interface, prefix or regex\./)
      assert.deepEqual(listNames(await context.list({ prefix: '/gpu' })), ['/gpu'])
    })

    it('selects services by tag', async () => {
      const { context } = await registerBoth()
      const message = await provoke(() => context.list(unchecked({ tags: ['gpu'] })))
      assert.match(message, /For tags, call yplookup\(\)$/)
      assert.deepEqual(listNames(await context.yplookup({ all: ['gpu'] })), ['/gpu'])
    })

    it('makes yplookup() select services', async () => {
      const { context } = await registerBoth()
      const message = await provoke(() => context.yplookup(unchecked({ some: ['gpu'] })))
      assert.match(message, /Use only these: all, any$/)
      assert.deepEqual(listNames(await context.yplookup({ any: ['gpu'] })), ['/gpu'])
    })
  })
})
