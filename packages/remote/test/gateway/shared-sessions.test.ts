import assert from 'node:assert/strict'
import { HttpGateway } from '../../src/http.ts'
import { current, type Daemon, invoke, Nameserver, type ProvideOptions } from '../../src/index.ts'
import { RunningCommand } from '../cli/running-command.ts'
import { useFixtures } from '../helpers/fixtures.ts'

const LOGIN = 'com.foo.login'
const DESK = 'com.foo.desk'
const who = (): unknown => current().session.get('user') ?? 'nobody'
const logIn = (): void => void current().session.set('user', 'ada')

class Visitor {
  who(): string {
    return 'a visitor'
  }
}

/** Calls a method as a new user, and resolves to its result or to the message of its refusal. */
type Call = (name: string, method: string) => Promise<unknown>

describe('a session that several users would share', () => {
  const { also, context, daemon: start } = useFixtures()
  let nameserver: string

  async function serve(options: ProvideOptions = {}, target: object = { logIn, who }): Promise<Daemon> {
    nameserver = also(await Nameserver.start({ address: 'tcp://127.0.0.1:*' })).address
    const daemon = await start({ nameserver })
    daemon.provide(LOGIN, target, options)
    daemon.provide(DESK, { who })
    await daemon.registered
    return daemon
  }

  function callOverHttp(url: string, headers = {}): Call {
    return async (name, method) => {
      const response = await fetch(`${url}call/${name}/${method}`, { method: 'POST', headers })
      const body = await response.json()
      if (response.ok) return body
      const { error } = body as { error: string }
      assert.equal(response.status, error.includes('does not declare sessions') ? 500 : 501)
      return error
    }
  }

  async function startFront(proxies: Record<string, object>, options: object): Promise<Call> {
    const front = await start()
    for (const [name, proxy] of Object.entries(proxies)) front.provide(name, proxy, options)
    return (name, method) =>
      invoke(context().connect(front.address, name), method).catch((error: Error) => error.message)
  }

  const WAYS: Record<string, (options: { sharedSessions?: boolean }) => Promise<Call>> = {
    'the HTTP gateway': async (options) =>
      callOverHttp(also(await HttpGateway.start({ context: context({ nameserver }), ...options })).url),
    'czmq-remote http': async ({ sharedSessions }) => {
      const flags = sharedSessions ? ['--shared-sessions'] : []
      const command = new RunningCommand(['http', '-n', nameserver, ...flags], {})
      also({ close: () => command.stop() })
      return callOverHttp(await command.address(), { 'x-czmq-token': 'any' })
    },
    'a daemon that forwards': async (options) => {
      const com = context({ nameserver })
      return startFront({ [LOGIN]: await com.locate(LOGIN), [DESK]: await com.locate(DESK) }, options)
    },
  }

  const assertRefused = (outcome: unknown): void =>
    assert.match(
      String(outcome),
      /^com\.foo\.login keeps state in a session.*sessions: false.*sharedSessions/,
    )

  for (const [way, connect] of Object.entries(WAYS))
    describe(`behind ${way}`, () => {
      it('is refused if the interface has sessions, but can be described', async () => {
        await serve({ sessions: true })
        const call = await connect({})
        assertRefused(await call(LOGIN, 'logIn'))
        assert.equal(((await call(LOGIN, 'introspect')) as { name: string }).name, LOGIN)
        assert.equal(await call(DESK, 'who'), 'nobody')
      })

      it('gets no value from an interface without the option, and other requests go on', async () => {
        await serve({}, { logIn, count: () => current().session.size })
        const call = await connect({})
        assert.match(String(await call(LOGIN, 'logIn')), /^com\.foo\.login .* does not declare sessions/)
        assert.match(String(await call(DESK, 'who')), /^com\.foo\.desk .* does not declare sessions/)
        assert.equal(await call(LOGIN, 'count'), 0)
      })

      it("is refused for a class until it is provided without instance: 'session'", async () => {
        const options = { sessions: false, methods: { who: {} } }
        await serve({ ...options, instance: 'session' }, Visitor)
        assert.match(String(await (await connect({}))(LOGIN, 'who')), /without instance: 'session'/)
        await serve(options, Visitor)
        assert.equal(await (await connect({}))(LOGIN, 'who'), 'a visitor')
      })

      for (const [title, provideOptions, options] of [
        ['sessions: false', { sessions: false }, {}],
        ['sharedSessions', { sessions: true }, { sharedSessions: true }],
      ] as const)
        it(`is shared with ${title}`, async () => {
          await serve(provideOptions)
          const call = await connect(options)
          await call(LOGIN, 'logIn')
          assert.equal(await call(LOGIN, 'who'), 'ada')
        })
    })

  it('is refused behind a daemon that forwards to a service of ZeroJSON 1.0', async () => {
    const { address } = await serve({ sessions: true })
    const call = await startFront({ [LOGIN]: context().connect(address, LOGIN, { version: '1.0' }) }, {})
    await call(LOGIN, 'logIn')
    assertRefused(await call(LOGIN, 'who'))
  })
})
