import assert from 'node:assert/strict'
import { collectWarnings } from '../../../../test/helpers/warnings.ts'
import {
  AccessDenied,
  BadRequest,
  behavior,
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

/** Runs `action`, and resolves to the message of its only warning. */
async function provoke(action: () => unknown): Promise<string> {
  const warnings = await collectWarnings(action)
  assert.deepEqual(
    warnings.map(({ code }) => code),
    ['CZMQ_REMOTE_IGNORED_OPTION'],
  )
  return warnings[0]?.message ?? ''
}

describe('the remedy in the warning of a wrong option', () => {
  const { also } = useFixtures()
  const authentication = { validate: () => ({ name: 'Ada', roles: [] }) }

  async function start(daemon: Partial<DaemonOptions> = {}): Promise<TestBed> {
    return also(await TestBed.start({ daemon, context: LONG_TIMEOUTS }))
  }

  async function serve(target: object, options = {}, daemon?: Partial<DaemonOptions>): Promise<object> {
    const bed = await start(daemon)
    bed.daemon.provide(NAME, target, options)
    return bed.connect(NAME)
  }

  it('protects a method that had the option authentication', async () => {
    const warning = await provoke(async () => {
      const open = await serve(
        { ...store },
        { methods: { wipe: { authentication: 'required' } } },
        { authentication },
      )
      assert.equal(await invoke(open, 'wipe'), 'wiped')
    })
    assert.match(warning, /use the daemon's rules, or the interface's option authentication$/)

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
      const warning = await provoke(async () =>
        assert.equal(await invoke(await serveTill({ schema }), 'pay', [-1]), -1),
      )
      assert.match(warning, remedy)
      await assert.rejects(invoke(await serveTill({ schema: { args: [positive] } }), 'pay', [-1]), BadRequest)
    })

  it('rejects an invalid result if its schema was outside the option schema', async () => {
    const serveTill = (options: object) => serve({ total: () => -1 }, { methods: { total: options } })
    const warning = await provoke(async () =>
      assert.equal(await invoke(await serveTill({ result: positive }), 'total'), -1),
    )
    assert.match(warning, /as in schema: \{ result \}/)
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
    const warning = await provoke(async () =>
      assert.equal(await invoke(await serveStore('auth'), 'wipe'), 'wiped'),
    )
    const [, key = ''] = /Use only these: .*?(auth\w+)/.exec(warning) ?? []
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
    const warning = await provoke(async () => assert.deepEqual(await countTwice('percall'), [1, 2]))
    assert.match(warning, /Options must be an object/)
    assert.deepEqual(await countTwice({ instance: 'percall' }), [1, 1])
  })

  it('hides a method behind a provided proxy', async () => {
    const methods = { wipe: false }
    const warning = await provoke(async () => {
      const open = await serve(await serve({ ...store }), { methods })
      assert.equal(await invoke(open, 'wipe'), 'wiped')
    })
    assert.match(warning, /Set the option in the service that the proxy calls$/)

    const proxy = await serve(await serve({ ...store }, { methods }))
    await assert.rejects(invoke(proxy, 'wipe'), MethodNotFound)
    assert.equal(await invoke(proxy, 'read'), 'read')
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
      const warning = await provoke(async () =>
        assert(listNames(await context.list(unchecked({ name: '/gpu' }))).includes('/cpu')),
      )
      assert.match(warning, /Use interface, prefix or regex\./)
      assert.deepEqual(listNames(await context.list({ prefix: '/gpu' })), ['/gpu'])
    })

    it('selects services by tag', async () => {
      const { context } = await registerBoth()
      const warning = await provoke(async () =>
        assert(listNames(await context.list(unchecked({ tags: ['gpu'] }))).includes('/cpu')),
      )
      assert.match(warning, /For tags, call yplookup\(\)$/)
      assert.deepEqual(listNames(await context.yplookup({ all: ['gpu'] })), ['/gpu'])
    })

    it('makes yplookup() select services', async () => {
      const { context } = await registerBoth()
      const warning = await provoke(async () =>
        assert.rejects(context.yplookup(unchecked({ some: ['gpu'] })), BadRequest),
      )
      assert.match(warning, /Use only these: all, any$/)
      assert.deepEqual(listNames(await context.yplookup({ any: ['gpu'] })), ['/gpu'])
    })
  })
})
