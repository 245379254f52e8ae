// Calls every kind of method of service.js through the types that openapi-typescript has generated.
import assert from 'node:assert/strict'
import createClient from 'openapi-fetch'
import type { paths } from './api.js'

const { GET, POST } = createClient<paths>({ baseUrl: process.argv[2] })

async function result<Data>(request: Promise<{ data?: Data; error?: unknown }>): Promise<Data> {
  const { data, error } = await request
  assert.equal(error, undefined)
  return data as Data
}

assert.equal(await result(GET('/call/shop/owner')), 'Ada')
assert.equal(await result(POST('/call/shop/ping')), 'pong')
assert.equal(await result(POST('/call/shop/add', { body: { a: 1 } })), 11)

assert.equal(await result(POST('/call/shop/sum', { body: { numbers: [1, 2] } })), 3)
assert.equal(await result(POST('/call/shop/sum', { body: {} })), 0)
assert.equal(await result(GET('/call/shop/sum', { params: { query: { numbers: [1, 2] } } })), 3)
const words = { separator: '1', words: ['2', 'b', '3'] }
assert.equal(await result(GET('/call/shop/join', { params: { query: words } })), '21B13')
assert.equal(await result(POST('/call/shop/join', { body: words })), '21B13')

const found = { text: 'tea', limit: 10 }
assert.deepEqual(await result(GET('/call/shop/search', { params: { query: { text: 'tea' } } })), found)
assert.deepEqual(await result(POST('/call/shop/search', { body: { text: 'tea' } })), found)
// @ts-expect-error: the text is required
assert.equal((await POST('/call/shop/search', { body: { limit: 1 } })).response.status, 400)
assert.equal(await result(GET('/call/shop/find', { params: { query: { code: '42' } } })), 'string')

const item = { name: 'tea', price: 3 }
const saved: { price: number }[] = await result(POST('/call/shop/save', { body: { item } }))
assert.deepEqual(saved, [item])
const trees = [{ name: 'root', children: [{ name: 'leaf', children: [] }] }]
assert.equal((await result(POST('/call/shop/prune', { body: { trees } })))[0]?.name, 'leaf')

const query = { at: '2030-01-02T03:04:05Z', seats: '9007199254740993' }
const booking = await result(GET('/call/shop/book', { params: { query } }))
const at: string = booking.at
assert.deepEqual([at, booking.seats], ['2030-01-02T03:04:06.000Z', '9007199254740994'])
assert.equal(await result(POST('/call/shop/move', { body: { booking } })), 2030)

const upload = POST('/call/shop/store', {
  params: { query: { name: '42' } },
  headers: { 'content-type': 'application/octet-stream' },
  body: new Uint8Array(5),
  bodySerializer: (bytes) => bytes,
})
assert.equal(await result(upload), '5 bytes as 42')
assert.equal(await result(POST('/call/shop/count', { body: { to: 2 }, parseAs: 'text' })), '1\n2\n')
assert.equal((await POST('/call/shop/fail')).error?.code, 1001)

console.log('The generated client has called every kind of method')
