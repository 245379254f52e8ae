import assert from 'node:assert/strict'
import { registerType, TokenAuthenticator, unregisterType } from '../../src/index.ts'
import { useGateway } from './gateway.ts'

class NoSuchReport extends Error {
  httpStatus = 404
}

const people = new TokenAuthenticator({
  verify: (name, password) => (name === '4711' && password === '314159' ? { name, roles: [] } : null),
})

describe('a method behind the HTTP gateway', () => {
  const { start } = useGateway({
    login: (name: string, password: string) => people.authenticate(name, password),
    echo: (newPassword: unknown, resetPassword: unknown, passengers: unknown) => [
      newPassword,
      resetPassword,
      passengers,
    ],
    fail: (fields: object) => Promise.reject(Object.assign(new Error('No'), fields)),
    report: () => Promise.reject(new NoSuchReport('No such report')),
  })
  const post = async (path: string, body: string | URLSearchParams): Promise<Response> =>
    fetch(`${(await start()).url}call/com.foo.x/${path}`, {
      method: 'POST',
      body,
      headers: typeof body === 'string' ? { 'content-type': 'application/json' } : {},
    })

  it('gets a user name and a password of digits from a form', async () => {
    const logIn = (password: string) => post('login', new URLSearchParams({ name: '4711', password }))
    assert.deepEqual([(await logIn('314159')).status, (await logIn('1')).status], [200, 403])
  })

  it('gets other values of a form as JSON', async () => {
    const response = await post(
      'echo',
      new URLSearchParams('newPassword=12&resetPassword=false&passengers=3'),
    )
    assert.deepEqual(await response.json(), ['12', false, 3])
  })

  for (const [fields, status] of [
    [{ httpStatus: 400 }, 400],
    [{ httpStatus: 499 }, 499],
    [{ httpStatus: 401 }, 403],
    [{ httpStatus: 399 }, 500],
    [{ httpStatus: 503 }, 500],
    [{ httpStatus: 404.5 }, 500],
    [{ httpStatus: '404' }, 500],
    [{ status: 404 }, 500],
  ] as const)
    it(`causes a ${status} with an error that has ${JSON.stringify(fields)}`, async () => {
      assert.equal((await post('fail', JSON.stringify([fields]))).status, status)
    })

  it("chooses the status with an error's class, also if that is registered", async () => {
    assert.equal((await post('report', '[]')).status, 404)
    registerType({
      name: 'report',
      class: NoSuchReport,
      encode: () => null,
      decode: () => new NoSuchReport(),
    })
    try {
      const response = await post('report', '[]')
      const { error } = (await response.json()) as { error: string }
      assert.deepEqual([response.status, error], [404, 'No such report'])
    } finally {
      unregisterType('report')
    }
  })
})
