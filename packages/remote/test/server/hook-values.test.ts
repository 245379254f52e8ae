import assert from 'node:assert/strict'
import { until } from '../../../../test/helpers/until.ts'
import { call, current, type DaemonOptions, type Hook, type ProvideOptions } from '../../src/index.ts'
import { useFixtures } from '../helpers/fixtures.ts'
import { collect } from '../helpers/serve.ts'

/** A token is its user's name, and may end with the number of its renewal. */
const VALIDATED: Partial<DaemonOptions> = {
  authentication: { policy: 'optional', validate: (token) => ({ name: token.slice(0, 3), roles: [] }) },
}
const REFUSAL = {
  type: 'ConfigurationError',
  message: /another user\. Put the user's name into the key, or provide com\.foo\.bank with sessions: false/,
}

const storeEachTime: Hook = ({ context: { session, caller } }, next) => {
  session.set('account', caller.token)
  return next()
}
const storeOnce: Hook = ({ context: { session, caller } }, next) => {
  if (!session.has('account')) session.set('account', caller.token)
  return next()
}

describe("a hook's value in a session that several users share", () => {
  const { daemon: start, context } = useFixtures()

  async function serve(hook: Hook, daemonOptions: Partial<DaemonOptions> = {}, options: ProvideOptions = {}) {
    const gates: (() => void)[] = []
    const read = (key: string = 'account'): unknown => current().session.get(key)
    const bank = {
      read,
      readLater(): Promise<unknown> {
        const gate = Promise.withResolvers<void>()
        gates.push(gate.resolve)
        return gate.promise.then(() => read())
      },
      async *statements() {
        yield read()
      },
    }
    const daemon = await start(daemonOptions)
    daemon.use(hook)
    daemon.provide('com.foo.bank', bank, options)
    const anonymous = context().connect<typeof bank>(daemon.address, 'com.foo.bank')
    return { gates, anonymous, as: (token: string) => call(anonymous, { token }) }
  }

  const storeDuringCall: Hook = async (invocation, next) => {
    try {
      return await storeEachTime(invocation, next)
    } finally {
      invocation.context.session.delete('account')
    }
  }
  for (const [what, hook] of [
    ['overwrites', storeEachTime],
    ['deletes', storeDuringCall],
  ] as const)
    it(`stays with its running call if another token's hook ${what} it`, async () => {
      const { as, gates } = await serve(hook)
      const calls = ['ada', 'bob'].map((token) => as(token).readLater())
      await until(() => gates.length === 2)
      gates[0]?.()
      assert.equal(await calls[0], 'ada')
      gates[1]?.()
      assert.equal(await calls[1], 'bob')
    })

  it("stays with its call's stream", async () => {
    const { as } = await serve(storeEachTime)
    const statements = await as('ada').statements()
    assert.equal(await as('bob').read(), 'bob')
    assert.deepEqual(await collect(statements), ['ada'])
  })

  it('is refused for another user and an anonymous caller, but outlasts a new token', async () => {
    const { as, anonymous } = await serve(storeOnce, VALIDATED)
    assert.equal(await as('ada1').read(), 'ada1')
    await assert.rejects(async () => as('bob').read(), REFUSAL)
    await assert.rejects(async () => anonymous.read(), REFUSAL)
    assert.equal(await as('ada2').read(), 'ada1')
  })

  it("is hidden from another user's hook that runs beside the method, and fails that call", async () => {
    const seen: unknown[] = []
    const { as, gates } = await serve(({ method, context: { session, user } }, next) => {
      if (method === 'read') session.set('account', user?.name)
      else process.nextTick(() => seen.push(session.get('account')))
      return next()
    }, VALIDATED)
    await as('ada1').read()
    const refused = assert.rejects(async () => as('bob').readLater(), REFUSAL)
    await until(() => seen.length > 0)
    gates[0]?.()
    await refused
    assert.deepEqual(seen, [undefined])
  })

  it("is kept for each user if the key has the user's name", async () => {
    const { as } = await serve(({ context: { session, user } }, next) => {
      const key = `calls of ${user?.name}`
      session.set(key, Number(session.get(key) ?? 0) + 1)
      return next()
    }, VALIDATED)
    await as('ada1').read()
    assert.deepEqual([await as('bob').read('calls of bob'), await as('ada2').read('calls of ada')], [1, 2])
  })

  it('is shared with sessions: false', async () => {
    const { as } = await serve(storeOnce, VALIDATED, { sessions: false })
    assert.deepEqual([await as('ada').read(), await as('bob').read()], ['ada', 'ada'])
  })

  it('outlasts a new token at a service that ignores tokens', async () => {
    const { as } = await serve(storeOnce)
    assert.deepEqual([await as('first').read(), await as('renewed').read()], ['first', 'first'])
  })
})
