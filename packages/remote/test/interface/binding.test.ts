import assert from 'node:assert/strict'
import { HttpGateway } from '../../src/http.ts'
import { call, introspect, invoke, type JsonSchema, type Schema, type SchemaResult } from '../../src/index.ts'
import { TestBed } from '../../src/testing.ts'

function schemaOf(json: JsonSchema, validate: Schema['~standard']['validate']): Schema {
  return {
    '~standard': {
      version: 1,
      vendor: 'test',
      validate,
      jsonSchema: { input: () => json, output: () => json },
    },
  }
}

/** Creates a validator whose issues have the field `expected`, as in zod. */
const createValidator =
  (expected: string, accepts: (value: unknown) => boolean) =>
  (value: unknown): SchemaResult<unknown> => {
    const issue = { message: `not a ${expected}`, expected }
    return accepts(value) ? { value } : { issues: [issue] }
  }

const text = schemaOf(
  { $ref: '#/$defs/a', $defs: { a: { type: 'string' } } },
  createValidator('string', (each) => typeof each === 'string'),
)
const defaultsToTen = schemaOf({ type: 'number' }, async (value) => ({ value: value ?? 10 }))
const date = schemaOf(
  {},
  createValidator('date', (each) => each instanceof Date),
)
const bigint = schemaOf(
  {},
  createValidator('bigint', (each) => typeof each === 'bigint'),
)

const service = {
  search: (query: string, limit: number, page = 1) => [query, limit, page],
  middle: (limit: number, query: string) => [limit, query],
  counted: (query: string, limit: number) => [query, limit],
  tag: (first: unknown = 'none', ...others: unknown[]) => [first, others],
  words: (...words: string[]) => words,
  store: (bytes: Uint8Array, name = 'unnamed') => `${bytes.length} bytes as ${name}`,
  attach: (name = 'unnamed', bytes: Uint8Array) => `${bytes.length} bytes as ${name}`,
  book: (at: Date, seats: bigint) => `${at.getTime()} ${seats + 1n}`,
}
const methods = {
  search: { schema: { args: [text, defaultsToTen] } },
  middle: { schema: { args: [defaultsToTen, text] } },
  counted: { args: ['query', 'limit'], schema: { args: [text, defaultsToTen] } },
  words: { args: ['...words'], schema: { args: [text] } },
  attach: { attachments: ['bytes', null] as const },
  book: { schema: { args: [date, bigint] } },
}

describe('the arguments of a call', () => {
  let bed: TestBed
  let gateway: HttpGateway
  let proxy: object
  before(async () => {
    bed = await TestBed.start({ context: { timeout: 50_000 } })
    bed.daemon.provide('com.foo.x', service, { methods })
    await bed.daemon.registered
    proxy = bed.connect('com.foo.x')
    gateway = await HttpGateway.start({ context: bed.context, grace: 0, timeout: 50_000 })
  })
  after(async () => {
    await gateway.close()
    await bed.close()
  })

  function send(path: string, body?: object): Promise<Response> {
    const url = `${gateway.url}call/com.foo.x/${path}`
    if (body === undefined || body instanceof URLSearchParams)
      return fetch(url, { method: 'POST', body: body ?? null })
    const isBytes = body instanceof Uint8Array
    const headers = { 'content-type': isBytes ? 'application/octet-stream' : 'application/json' }
    return fetch(url, {
      method: 'POST',
      headers,
      body: isBytes ? new Uint8Array(body) : JSON.stringify(body),
    })
  }
  const post = async (path: string, body?: object): Promise<unknown> => (await send(path, body)).json()

  const CASES: [method: string, positional: unknown[], named: object, query: string, result: unknown][] = [
    ['search', ['42'], { query: '42' }, 'query=42', ['42', 10, 1]],
    ['counted', ['a'], { query: 'a' }, 'query=a', ['a', 10]],
    ['middle', [null, 'a'], { query: 'a' }, 'query=a', [10, 'a']],
    ['tag', [], {}, '', ['none', []]],
    ['tag', [1, 2], { first: 1, others: [2] }, 'first=1&others=2', [1, [2]]],
    ['tag', [1, [2], 3], { first: 1, others: [[2], 3] }, 'first=1&others=[2]&others=3', [1, [[2], 3]]],
    ['words', ['1', '2'], { words: ['1', '2'] }, 'words=1&words=2', ['1', '2']],
    [
      'book',
      ['1970-01-02', 1],
      { at: '1970-01-02T01:00+01:00', seats: '1' },
      'at=1970-01-02&seats=1',
      '86400000 2',
    ],
  ]

  it('give the same result by position, by name, in JSON, in a query and in a form', async () => {
    for (const [method, positional, named, query, result] of CASES) {
      const results = await Promise.all([
        invoke(proxy, method, positional),
        invoke(proxy, method, { ...named }),
        post(method, positional),
        post(method, named),
        post(`${method}?${query}`),
        post(`${method}?${query}`, {}),
        post(method, new URLSearchParams(query)),
      ])
      assert.deepEqual(results, Array(results.length).fill(result), `${method}?${query}`)
    }
  })

  it('can be split between the query and any kind of body', async () => {
    const bytes = new Uint8Array(5)
    for (const method of ['store', 'attach']) {
      assert.equal(await post(`${method}?name=logo.png`, bytes), '5 bytes as logo.png')
      assert.equal(await post(method, bytes), '5 bytes as unnamed')
    }
    for (const body of [
      ['a'],
      { query: 'a' },
      { query: 'a', page: 3 },
      ['a', 10, 3],
      new URLSearchParams('query=a'),
    ])
      assert.deepEqual(await post('search?page=3', body), ['a', 10, 3])
  })

  it('can be repeated in the query, in any spelling of their value', async () => {
    const cases: [path: string, body: object, result: unknown][] = [
      ['search?query=a&page=2', ['a'], ['a', 10, 2]],
      ['search?query=a', new URLSearchParams('query=a'), ['a', 10, 1]],
      ['tag?first=42', { first: '42' }, ['42', []]],
      ['tag?first=1.10', { first: 1.1 }, [1.1, []]],
      ['tag?first={"b":2,"a":1}', { first: { a: 1, b: 2 } }, [{ a: 1, b: 2 }, []]],
      ['tag?first=42&others=1&others=2', ['42', '1', 2], ['42', ['1', 2]]],
    ]
    for (const [path, body, result] of cases) assert.deepEqual(await post(path, body), result, path)
  })

  it('are rejected if the body and the query have different values for one', async () => {
    const cases: [path: string, body: object, name: string][] = [
      ['search?query=b&page=2', ['a'], 'query'],
      ['search?query=b', new URLSearchParams('query=a'), 'query'],
      ['tag?first=1&first=1', { first: 1 }, 'first'],
      ['tag?first=42&others=7', ['42', 1, 2], 'others'],
      ['attach?bytes=5&name=a', new Uint8Array(5), 'bytes'],
    ]
    for (const [path, body, name] of cases) {
      const response = await send(path, body)
      assert.equal(response.status, 400, path)
      assert.match(await response.text(), new RegExp(`different values for '${name}'. Send it in only one`))
    }
  })

  it('keep all digits of a long integer, wherever it is', async () => {
    const id = '1800000000123456789'
    const postJson = async (path: string, body: string): Promise<unknown> => {
      const headers = { 'content-type': 'application/json' }
      return (await fetch(`${gateway.url}call/com.foo.x/${path}`, { method: 'POST', headers, body })).json()
    }
    assert.deepEqual(await postJson(`tag?first=${id}`, `{"first":${id}}`), [id, []])
    assert.deepEqual(await postJson('tag', `[{"ids":[-${id}]}, ${2 ** 60}]`), [
      { ids: [`-${id}`] },
      [2 ** 60],
    ])
    assert.deepEqual(await post(`tag?first=[${id}]`), [[id], []])
    assert.equal(await postJson('book', `["1970-01-02",${id}]`), `86400000 ${BigInt(id) + 1n}`)
  })

  it('are rejected if the query has an unknown field, except a cache buster', async () => {
    for (const [query, message] of Object.entries({
      'nmae=x': /no argument 'nmae'; did you mean 'name'\?/,
      't=123': /no argument 't'\. Remove it from the query, or name it '_'/,
      '%0a=%': /has no argument/,
      'name=%ff': /query is not valid UTF-8/,
    })) {
      const response = await send(`store?${query}`, new Uint8Array(1))
      assert.equal(response.status, 400)
      assert.match(await response.text(), message)
    }
    assert.equal(await post('store?_=123&name=x', new Uint8Array(1)), '1 bytes as x')
    assert.deepEqual(await post('search?query=a&_=123', new URLSearchParams()), ['a', 10, 1])
  })

  it('are rejected if one is missing or invalid', async () => {
    for (const args of [[], {}])
      await assert.rejects(invoke(proxy, 'search', args), /requires argument 'query'/)
    await assert.rejects(invoke(proxy, 'store', {}), /requires argument 'bytes'$/)
    await assert.rejects(invoke(proxy, 'words', ['a', 2]), /: words\.1: not a string/)
    for (const at of ['2030-02-30', '2030-01-01T10:00:00', '1', 0])
      await assert.rejects(invoke(proxy, 'book', [at, 1]), /: at: not a date/)
    for (const seats of [1.5, 2 ** 53, '', '0x1'])
      await assert.rejects(invoke(proxy, 'book', [new Date(), seats]), /: seats: not a bigint/)
  })

  it('are required if their schema rejects undefined or never finishes validating undefined', async () => {
    const silent = schemaOf({}, () => new Promise(() => undefined))
    const failing = schemaOf({}, () => Promise.reject(new Error('no value')))
    const args = [silent, failing]
    bed.daemon.provide(
      'com.foo.y',
      { run: (a: 1, b: 2) => a + b },
      { methods: { run: { schema: { args } } } },
    )
    const { run } = (await introspect(call(bed.connect('com.foo.y'), { timeout: 50_000 }))).methods
    assert.deepEqual(run?.required_arguments, ['a', 'b'])
  })

  it('are correctly marked as required, optional or rest by introspect() and in the OpenAPI document', async () => {
    const { search, middle, tag } = (await introspect(proxy)).methods
    assert.deepEqual([search?.required_arguments, search?.optional_arguments], [['query'], ['limit', 'page']])
    assert.deepEqual([middle?.schema?.arguments.required, tag?.rest], [['query'], 'others'])
    const { paths } = JSON.parse(await (await fetch(`${gateway.url}openapi.json`)).text())
    const postOf = (method: string) => paths[`/call/com.foo.x/${method}`].post
    const bodyOf = (method: string) => postOf(method).requestBody.content['application/json'].schema
    assert.deepEqual([bodyOf('search').required, bodyOf('middle').required], [['query'], ['query']])
    assert.deepEqual(bodyOf('tag').properties.others, { type: 'array', items: {} })
    for (const method of ['store', 'attach']) {
      assert.deepEqual(postOf(method).parameters, [
        { name: 'name', in: 'query', required: false, schema: {} },
      ])
      assert('application/octet-stream' in postOf(method).requestBody.content)
    }
  })
})
