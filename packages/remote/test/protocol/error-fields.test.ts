import assert from 'node:assert/strict'
import { readFile } from 'node:fs/promises'
import { runInNewContext } from 'node:vm'
import { batchSettled, type Remote, RemoteError } from '../../src/index.ts'
import { useFixtures } from '../helpers/fixtures.ts'

const thrown: Record<string, () => unknown> = {
  status: () =>
    Object.assign(new Error('no such order'), { status: 404, details: { id: 7, at: new Date(0) } }),
  low: () => Object.assign(new Error('taken'), { code: 11, data: 'its data' }),
  object: () => ({ status: 404, reason: 'missing' }),
  described: () => ({ message: 'not here', code: 4040, data: [1] }),
  aggregate: () => new AggregateError([Object.assign(new Error('one'), { code: 'E1' }), 'two'], 'both'),
  remote: () => new RemoteError('refused', { code: 1234, fields: { status: 409 } }),
  elsewhere: () => runInNewContext(`Object.assign(new Error('of another realm'), { status: 400 })`),
  collections: () =>
    runInNewContext(`Object.assign(new Error('invalid'), {
      at: new Date(1), fields: new Map([['name', new Set(['short'])], ['pattern', /a+/], ['password', 'swordfish']])
    })`),
  secrets: () =>
    Object.assign(new Error('refused'), {
      password: 'swordfish',
      input: 'https://ada:swordfish@example.org',
      text: 'password=swordfish',
      url: 'https://ada:swordfish@example.org/',
      options: { nested: 'swordfish' },
      request: { headers: { authorization: 'swordfish' } },
      inner: { list: [{ apiKey: 'swordfish' }] },
      trace: new Error('swordfish').stack?.replace('swordfish', ''),
      headers: new Headers({ authorization: 'swordfish' }),
    }),
  circular: () => {
    const error = Object.assign(new AggregateError([], 'round'), { code: 'ROUND' })
    error.errors.push(error, error)
    return error
  },
}

const service = {
  fail: async (name: string): Promise<never> => {
    throw thrown[name]?.()
  },
  read: (): Promise<Buffer> => readFile('/there/is/none'),
  settled: (): Promise<unknown[]> =>
    Promise.allSettled([readFile('/there/is/none'), service.fail('aggregate')]),
  async *stream(): AsyncGenerator<number> {
    yield 1
    await service.fail('status')
  },
}

describe('the custom properties of an error', () => {
  const { daemon: start, context } = useFixtures()
  let proxy: Remote<typeof service>

  beforeEach(async () => {
    const daemon = await start({ stacks: false })
    daemon.provide('com.foo.orders', service)
    proxy = context().connect(daemon.address, 'com.foo.orders')
  })

  const failure = async (name: string): Promise<RemoteError & { status?: unknown }> =>
    proxy.fail(name).then(
      () => assert.fail(),
      (error: RemoteError) => error,
    )

  it('arrive in error.fields, and are also set on the error itself unless it already has a property of that name', async () => {
    const found = await failure('status')
    assert.deepEqual(found.fields, { status: 404, details: { id: 7, at: new Date(0) } })
    assert.equal(found.status, 404)
    await assert.rejects(async () => proxy.read(), {
      code: 1,
      fields: { errno: -2, code: 'ENOENT', syscall: 'open', path: '/there/is/none' },
    })
    const low = await failure('low')
    assert.deepEqual([low.code, low.data, low.fields], [1, 'its data', { code: 11 }])
    assert.deepEqual((await failure('elsewhere')).fields, { status: 400 })
  })

  it('can be collections and dates, including those from another realm', async () => {
    const values = new Map<string, unknown>([
      ['name', new Set(['short'])],
      ['pattern', '/a+/'],
      ['password', '(hidden)'],
    ])
    assert.deepEqual((await failure('collections')).fields, { at: new Date(1), fields: values })
  })

  it('arrive if a plain object is thrown, and the error message describes that object', async () => {
    const { message, fields, type } = await failure('object')
    assert.match(message, /status: 404, reason: 'missing'/)
    assert.deepEqual([fields, type], [{ status: 404, reason: 'missing' }, 'object'])
    const described = await failure('described')
    assert.deepEqual([described.message, described.code, described.data], ['not here', 4040, [1]])
  })

  it('arrive for the inner errors of an AggregateError', async () => {
    const { errors } = (await failure('aggregate')).fields as { errors: [Error & { code: string }, string] }
    assert.deepEqual([errors[0].message, errors[0].code, errors[1]], ['one', 'E1', 'two'])
    assert.equal((await failure('circular')).fields.code, 'ROUND')
  })

  it('arrive in a return value, in a batch and at the end of a stream', async () => {
    const settled = (await proxy.settled()) as PromiseRejectedResult[]
    const reasons = settled.map(({ reason }) => reason)
    assert.deepEqual([reasons[0].code, reasons[1].errors[0].code], ['ENOENT', 'E1'])
    const [one] = await batchSettled(proxy, (each) => [each.fail('status')])
    assert.equal(((one as PromiseRejectedResult).reason as RemoteError).fields.status, 404)
    await assert.rejects(
      async () => {
        for await (const _ of proxy.stream()) void _
      },
      { fields: { status: 404, details: { id: 7, at: new Date(0) } } },
    )
  })

  it('are forwarded by a service that rethrows a remote error', async () => {
    const relay = await start()
    relay.provide('com.foo.relay', { ask: () => proxy.fail('remote') })
    const asked = context().connect<{ ask(): void }>(relay.address, 'com.foo.relay')
    await assert.rejects(async () => asked.ask(), { code: 1234, fields: { status: 409 } })
  })

  it('contain neither secrets nor stacks', async () => {
    const { fields } = await failure('secrets')
    assert.doesNotMatch(JSON.stringify(fields), /swordfish|\.ts:/)
    assert.equal(fields.password, '(hidden)')
    assert.equal(fields.url, 'https://(hidden)@example.org/')
  })
})
