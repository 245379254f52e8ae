import assert from 'node:assert/strict'
import { Certificate, liveHandles } from 'czmq'
import {
  AccessDenied,
  ConfigurationError,
  Context,
  call,
  callLog,
  Daemon,
  expose,
  Nameserver,
  ping,
  TokenAuthenticator,
} from '../../src/index.ts'
import { matchesGlob } from '../../src/server/glob.ts'
import { Rules } from '../../src/server/rules.ts'
import { useFixtures } from '../helpers/fixtures.ts'
import { useVault } from '../helpers/vault.ts'
import { recordDeliveryWarnings } from '../helpers/warnings.ts'

const KEY = `${'*'.repeat(39)}a`
const createSubject = (key: string | null, name?: string, roles: string[] = []) => ({
  key,
  user: name === undefined ? null : { name, roles },
})

describe('rules', () => {
  it("apply in order and deny unmatched requests; without the 'rules' option, every request is allowed", () => {
    const actions = ['register', 'lookup'] as const
    assert(new Rules({}, actions).allows('register', 'x', createSubject(null)))
    assert(!new Rules({ rules: [] }, actions).allows('register', 'x', createSubject(null)))
    assert(new Rules({ rules: [], otherwise: 'allow' }, actions).allows('register', 'x', createSubject(null)))
    const rules = new Rules(
      {
        rules: [
          { deny: '*', users: ['eve*'] },
          { allow: 'register', keys: [KEY], names: ['/com/foo/*'] },
          { deny: 'lookup', names: ['/secret/*'] },
          { allow: ['lookup'] },
          { allow: 'register', roles: ['op?', 'admin'] },
        ],
      },
      actions,
    )
    const allowed = (action: 'register' | 'lookup', name: string, who: ReturnType<typeof createSubject>) =>
      rules.allows(action, name, who)
    assert(allowed('register', '/com/foo/1', createSubject(KEY)))
    assert(!allowed('register', '/com/foo', createSubject(KEY)))
    assert(!allowed('register', '/com/foo/1', createSubject('b'.repeat(40))))
    assert(!allowed('register', '/com/foo/1', createSubject(null)))
    assert(allowed('lookup', '/com/foo/1', createSubject(null)))
    assert(!allowed('lookup', '/secret/1', createSubject(KEY)))
    assert(!allowed('lookup', '/com/foo/1', createSubject(KEY, 'eve2')))
    assert(allowed('register', 'x', createSubject(null, 'ada', ['admin'])))
    assert(!allowed('register', 'x', createSubject(null, 'ada', ['ops'])))
  })

  it('are rejected if they are invalid, so that a typo cannot grant access', () => {
    for (const rule of [
      null,
      {},
      { allow: 'register', deny: 'register' },
      { allow: 'regster' },
      { allow: 'register', key: [KEY] },
      { allow: 'register', keys: KEY },
      { allow: 'register', keys: ['short'] },
      { allow: 'register', names: [1] },
    ])
      assert.throws(() => new Rules({ rules: [rule as never] }, ['register']), ConfigurationError)
    assert.throws(() => new Rules({ otherwise: 'maybe' as never }, ['register']), ConfigurationError)
  })

  it('match glob patterns without catastrophic backtracking', () => {
    for (const [pattern, text, matches] of [
      ['', '', true],
      ['*', '', true],
      ['a*', 'abc', true],
      ['*c', 'abc', true],
      ['a*b*c', 'aXXbXbYc', true],
      ['a*b*c', 'aXXcXb', false],
      ['a', 'ab', false],
      ['a.c', 'abc', false],
      ['*a*b', 'ab*', false],
    ] as const)
      assert.equal(matchesGlob(pattern, text), matches, `${pattern} ${text}`)
    assert.equal(matchesGlob('*a'.repeat(100), 'a'.repeat(255).concat('b')), false)
  })
})

describe('access control', () => {
  const { daemon, context, also } = useFixtures()
  const [root, stock, ada, admin] = Array.from({ length: 4 }, () => Certificate.generate())
  if (!root || !stock || !ada || !admin) throw new Error('no certificates')
  const secured = async (options: object) => {
    const made = await Nameserver.start({
      address: 'tcp://127.0.0.1:*',
      certificate: root,
      grace: 100,
      ...options,
    })
    also(made)
    const nameserver = `${made.address}#${root.publicKey}`
    return { nameserver, as: (certificate: Certificate) => context({ nameserver, certificate }) }
  }

  it('rules restrict which clients may register, look up and manage names and interfaces at a nameserver', async () => {
    const { as } = await secured({
      rules: [
        { allow: '*', keys: [admin.publicKey] },
        { allow: 'register', keys: [stock.publicKey], names: ['/com/stock/*', 'com.stock', 'com.stock.*'] },
        { deny: 'lookup', names: ['com.stock.secret', '/com/hidden'] },
        { allow: 'lookup' },
      ],
    })
    const register = (who: Certificate, service: string, ...interfaces: string[]) =>
      as(who).nameserver().register('tcp://127.0.0.1:1', interfaces, service)
    await register(stock, '/com/stock/1', 'com.stock', 'com.stock.secret')
    await register(admin, '/com/hidden', 'com.hidden')
    await register(admin, '/com/secret', 'com.stock.secret')
    for (const [who, service, name] of [
      [ada, '/com/stock/2', 'com.stock'],
      [stock, '/com/bank/1', 'com.stock'],
      [stock, '/com/stock/2', 'com.bank'],
    ] as const)
      await assert.rejects(async () => register(who, service, name), AccessDenied)
    const seen = (await as(ada).list()).map(({ service, interfaces }) => [service, ...interfaces])
    assert.deepEqual(seen, [['/com/stock/1', 'com.stock']])
    assert.deepEqual(await as(ada).lookup('com.stock.secret'), [])
    assert.equal(await as(ada).nameserver().count(), 1)
    assert.equal((await as(admin).list()).length, 3)
    const [first] = [as(ada).watch()]
    assert.equal((await first.next()).value?.record.service, '/com/stock/1')
    await first.return?.()
    await assert.rejects(async () => as(ada).nameserver().unregister('/com/stock/1'), AccessDenied)
    await assert.rejects(async () => as(ada).nameserver().set_metadata('/com/stock/1', ['x']), AccessDenied)
    assert.deepEqual((await as(admin).nameserver().set_metadata('/com/stock/1', ['x'])).metadata, ['x'])
    assert.deepEqual(await as(ada).nameserver().remove({ prefix: '/' }), [], 'what is another’s stays')
    assert.deepEqual(await as(stock).nameserver().remove({ prefix: '/' }), ['/com/stock/1'])
    assert.equal(await as(admin).nameserver().unregister('/com/secret'), true)
  })

  it("only the owner's key may register a name again or change its address", async () => {
    const { as } = await secured({})
    const register = (who: Certificate, address: string) =>
      as(who).nameserver().register(address, ['com.stock'], '/com/stock')
    await register(stock, 'tcp://127.0.0.1:1')
    await assert.rejects(async () => register(ada, 'tcp://127.0.0.1:1'), AccessDenied)
    await register(stock, 'tcp://127.0.0.1:2')
    assert.deepEqual((await as(ada).lookup('com.stock'))[0]?.address, ['tcp://127.0.0.1:2'])
    await assert.rejects(async () => as(admin).nameserver().unregister('/com/stock'), AccessDenied)
  })

  it('rules restrict which clients may call each method of a daemon', async () => {
    const made = await daemon({
      certificate: stock,
      rules: [
        { deny: 'call', keys: [ada.publicKey], names: ['com.stock.sell'] },
        { allow: 'call', keys: [ada.publicKey, admin.publicKey], names: ['com.stock.*'] },
      ],
    })
    made.provide('com.stock', { price: () => 42, sell: () => 'sold' })
    interface Api {
      price(): number
      sell(): string
    }
    const api = (certificate: Certificate) =>
      context({ certificate }).connect<Api>(`${made.address}#${stock.publicKey}`, 'com.stock')
    assert.equal(await api(ada).price(), 42)
    await assert.rejects(async () => api(ada).sell(), {
      name: 'AccessDenied',
      message: /may not call com.stock.sell/,
    })
    assert.equal(await api(admin).sell(), 'sold')
    await assert.rejects(async () => api(root).price(), AccessDenied)
  })

  it('rules match the users and roles that an authenticator returns', async () => {
    const people = new TokenAuthenticator({
      verify: (name, password) =>
        password === 'x' ? { name, roles: name === 'bob' ? ['trader'] : [] } : null,
    })
    const made = await daemon({
      authentication: { policy: 'optional', validate: (token) => people.validate(token) },
      rules: [
        { allow: 'call', names: ['org.pycom.authenticator.*'] },
        { allow: 'call', roles: ['trad*'] },
        { allow: 'call', users: ['carol'], names: ['com.stock.price'] },
      ],
    })
    made.provide(people)
    made.provide('com.stock', { price: () => 42, sell: () => 'sold' })
    const api = async (user: string | null) => {
      const com = context()
      if (user !== null) await com.authenticate(user, 'x', made.address)
      return com.connect<{ price(): number; sell(): string }>(made.address, 'com.stock')
    }
    assert.equal(await (await api('bob')).sell(), 'sold')
    assert.equal(await (await api('carol')).price(), 42)
    await assert.rejects(async () => (await api('carol')).sell(), AccessDenied)
    await assert.rejects(async () => (await api(null)).price(), AccessDenied)
  })

  it('Daemon.start() and Nameserver.start() reject invalid rules with ConfigurationError', async () => {
    const rules = [{ allow: 'cal' as never }]
    await assert.rejects(Daemon.start({ address: 'tcp://127.0.0.1:*', rules }), ConfigurationError)
    for (const each of [rules, [{ deny: 'lookup' as const, users: ['eve'] }]])
      await assert.rejects(
        Nameserver.start({ address: 'tcp://127.0.0.1:*', rules: each }),
        ConfigurationError,
      )
  })
})

describe('at a daemon with rules,', () => {
  const serve = useVault()
  const warnings = recordDeliveryWarnings()

  it('a returned object needs no rule, and the names in rules are not checked', async () => {
    const { vault } = await serve({ rules: [{ allow: 'call', names: ['*.open', 'misspelt'] }] })
    await assert.rejects(vault.who(), AccessDenied)
    assert.equal(await vault.open().who(), undefined)
  })

  it('a refused one-way method resolves, and hooks see neither the refusal nor a ping', async () => {
    const { daemon, com, vault } = await serve({ rules: [] })
    const seen: string[] = []
    daemon.use(callLog((entry) => seen.push(`daemon ${entry.method}`)))
    com.use((outgoing, next) => next().finally(() => seen.push(`context ${outgoing.method}`)))
    await vault.note()
    await ping(vault)
    assert.deepEqual(seen, ['context note'])
    assert.match(warnings.join(), /was not executed: "AccessDenied/)
  })

  for (const instance of ['single', 'session', 'percall'] as const)
    it(`a method that is denied by name stays denied on a returned '${instance}' instance`, async () => {
      const { vault } = await serve(
        { rules: [{ deny: 'call', names: ['com.foo.vault.who'] }, { allow: 'call' }] },
        { instance },
      )
      await assert.rejects(vault.open().who(), /may not call com.foo.vault.who/)
      await assert.rejects((await vault.open()).who(), AccessDenied)
    })

  it('a rule that denies all names does not apply to a returned instance, and hides no later rule', async () => {
    const rules = [
      { allow: 'call', names: ['*.open'] },
      { deny: 'call' },
      { deny: '*', names: ['*'] },
    ] as const
    assert.equal(await (await serve({ rules })).vault.open().who(), undefined)
    const { vault } = await serve({ rules: [...rules, { deny: 'call', names: ['*.who'] }] })
    await assert.rejects(vault.open().who(), AccessDenied)
  })

  it('a login works if the rest of its interface is denied to everyone, also after a withdrawal', async () => {
    const login = { allow: 'call', names: ['*.open'] } as const
    for (const pattern of ['com.foo.vault.*', 'com.foo.*']) {
      const { daemon, vault } = await serve({
        rules: [login, { deny: 'call', names: [pattern, '*.item*'] }],
        otherwise: 'allow',
      })
      await assert.rejects(vault.who(), AccessDenied)
      const opened = (await vault.open()) as unknown as typeof vault
      assert.equal(await opened.who(), undefined)
      await assert.rejects(async () => opened.items(), AccessDenied)
      daemon.unprovide('com.foo.vault')
      assert.equal(await opened.who(), undefined)
    }
  })

  it('an interface that is denied to certain callers stays denied on a returned instance', async () => {
    const { vault } = await serve({
      authentication: { policy: 'optional', validate: (name) => ({ name, roles: ['guest'] }) },
      rules: [
        { allow: 'call', names: ['*.open'] },
        { deny: 'call', roles: ['guest'], names: ['com.foo.vault.*'] },
      ],
    })
    await assert.rejects(call(await vault.open(), { token: 'ada' }).who(), /may not call/)
  })

  it('an instance that another interface returns is denied, unless one of its interfaces is allowed', async () => {
    const { daemon, com } = await serve({
      rules: [{ deny: 'call', names: ['com.foo.admin.*'] }, { allow: 'call' }],
    })
    const admin = { erase: () => 'erased' }
    const desk = { admin: () => admin, other: () => expose({ ...admin }) }
    daemon.provide('com.foo.admin', admin)
    daemon.provide('com.foo.desk', desk)
    const proxy = com.connect<typeof desk>(daemon.address, 'com.foo.desk')
    await assert.rejects(proxy.admin().erase(), AccessDenied)
    assert.equal(await proxy.other().erase(), 'erased')
    daemon.provide('com.foo.open', admin)
    assert.equal(await proxy.admin().erase(), 'erased')
  })

  it('an interface that requires a token opens a denied method of a returned instance only with one', async () => {
    const { daemon, com } = await serve({
      authentication: { policy: 'optional', validate: (name) => ({ name, roles: [] }) },
      rules: [{ deny: 'call', names: ['com.foo.open.wipe'] }, { allow: 'call' }],
    })
    const disk = expose({ open: (): { wipe(): string } => disk, wipe: () => 'wiped' })
    daemon.provide('com.foo.open', disk)
    daemon.provide('com.foo.admin', disk, { authentication: 'required' })
    const opened = await com.connect<typeof disk>(daemon.address, 'com.foo.open').open()
    await assert.rejects(opened.wipe(), { name: 'AccessDenied', message: /com\.foo\.open\.wipe/ })
    assert.equal(await call(opened, { token: 'ada' }).wipe(), 'wiped')
  })
})

describe('unknown options', () => {
  it('are rejected, so that a typo cannot disable security', async () => {
    const address = 'inproc://misspelt'
    const start = (options: object): Promise<unknown> => Daemon.start({ address, ...options })
    await assert.rejects(start({ rule: [] }), {
      name: 'ConfigurationError',
      message: "A daemon has no option 'rule'; did you mean 'rules'?",
    })
    await assert.rejects(Nameserver.start({ address, peer: [] } as never), {
      message: /did you mean 'peers'/,
    })
    assert.throws(() => new Context({ certficate: 'x' } as never), { message: /did you mean 'certificate'/ })
    assert.throws(() => new Context({ timeout: Number(undefined) }), /'timeout' is not a number/)
    const proxy = new Context().connect('tcp://127.0.0.1:1', 'com.foo')
    assert.throws(() => call(proxy, { timeOut: 5 } as never), /did you mean 'timeout'/)
    assert.equal(liveHandles(), 0)
  })
})
