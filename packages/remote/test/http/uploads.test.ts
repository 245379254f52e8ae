import assert from 'node:assert/strict'
import { text } from 'node:stream/consumers'
import { z } from 'zod'
import { HttpGateway } from '../../src/http.ts'
import { TestBed } from '../../src/testing.ts'
import { LONG_TIMEOUTS } from '../helpers/fixtures.ts'

const calls: unknown[][] = []

/** Records a call, with `<…>` for bytes. */
function record(...args: unknown[]): void {
  calls.push(args.map((each) => (Buffer.isBuffer(each) ? `<${each}>` : each)))
}

const FILES = {
  put: (bytes: Buffer, name: string, overwrite = false) => record(bytes, name, overwrite),
  store: (name: string, data: Buffer) => record(name, data),
  label: (name = 'unnamed', bytes: Buffer | null = null) => record(name, bytes),
  keep: (name: string, bytes: Buffer | null = null) => record(name, bytes),
  show: (fileName: string, image: Buffer) => record(fileName, image),
  remove: (name: string, force = false) => record(name, force),
  typed: (name: string, image: Buffer) => record(name, image),
  either: (size: number, image: Buffer | string) => record(size, image),
  rename: (from: string, to: string) => record(from, to),
  shrink: (image: Buffer, data = 'plain') => record(image, data),
  compare: (left: Buffer, right: Buffer) => record(left, right),
  save: (data: unknown) => record(data),
  attach: (document: Buffer) => record(document),
  price: (symbol: string) => record(symbol),
  flush: () => record(),
  async read(name: string, upload: AsyncIterable<Buffer>) {
    let content = ''
    for await (const chunk of upload) content += chunk
    record(name, content)
  },
  consume: async (upload: AsyncIterable<Buffer>) => record(await text(upload)),
}
const METHODS = {
  typed: { schema: { args: [z.string().default('unnamed'), z.instanceof(Buffer)] } },
  either: { schema: { args: [z.number().default(1), z.union([z.string(), z.instanceof(Buffer)])] } },
  rename: { schema: { args: [z.string(), z.enum(['a', 'b'])] } },
  attach: { attachments: ['document', null] as const },
}

const BYTES = 'application/octet-stream'
const fileOf = (type: string, content: string = 'hello'): File => new File([content], 'a file', { type })

function formOf(...fields: [string, string | File][]): FormData {
  const form = new FormData()
  for (const [name, value] of fields) form.append(name, value)
  return form
}

describe('an upload through the HTTP gateway', () => {
  let bed: TestBed
  let gateway: HttpGateway
  before(async () => {
    bed = await TestBed.start({ context: LONG_TIMEOUTS })
    bed.daemon.provide('com.foo.files', FILES, { methods: METHODS })
    await bed.daemon.registered
    gateway = await HttpGateway.start({ context: bed.context, grace: 0, timeout: 50_000 })
  })
  after(async () => {
    await gateway.close()
    await bed.close()
  })

  type Content = File | FormData | string

  /** Returns the arguments with which the method ran, or the status and the error if it did not run. */
  async function post(path: string, body: Content, headers: Record<string, string> = {}): Promise<unknown> {
    calls.length = 0
    const response = await fetch(`${gateway.url}call/com.foo.files/${path}`, {
      method: 'POST',
      body,
      headers,
    })
    const result = (await response.json()) as { error: string }
    assert.equal(calls.length, response.ok ? 1 : 0)
    return response.ok ? calls[0] : `${response.status} ${result.error}`
  }

  async function assertRefused(path: string, body: Content, error: RegExp): Promise<void> {
    assert.match(String(await post(path, body)), error, path)
  }

  for (const type of [BYTES, 'image/png', 'image/svg+xml', 'text/csv', 'text/plain', 'text/xml', ''])
    it(`can be a file of type '${type}'`, async () => {
      assert.deepEqual(await post('store?name=a', fileOf(type)), ['a', '<hello>'])
      assert.deepEqual(await post('typed?name=a', fileOf(type)), ['a', '<hello>'])
      assert.deepEqual(await post('save', fileOf(type)), ['<hello>'])
      assert.deepEqual(await post('attach', fileOf(type)), ['<hello>'])
    })

  it('can be read as a stream, also if it is empty', async () => {
    for (const content of ['hello', '']) {
      assert.deepEqual(await post('read?name=a', fileOf('image/png', content)), ['a', content])
      assert.deepEqual(await post('consume', formOf(['file', fileOf(BYTES, content)])), [content])
    }
  })

  for (const [way, body] of [
    ['a body', fileOf(BYTES)],
    ['a form', formOf(['file', fileOf('image/png')])],
  ] as const) {
    it(`in ${way} does not run without a required argument`, async () => {
      for (const path of ['put', 'put?overwrite=true', 'store', 'keep'])
        await assertRefused(path, body, /^400 .* requires argument 'name'; send it .* default value/)
      await assertRefused('show', body, /^400 .* requires argument 'fileName'/)
      await assertRefused('compare', body, /^400 .* requires argument 'right'/)
      assert.deepEqual(await post('put?name=a', body), ['<hello>', 'a', false])
    })

    it(`in ${way} skips the parameters whose schemas exclude bytes`, async () => {
      assert.deepEqual(await post('typed', body), ['unnamed', '<hello>'])
      assert.deepEqual(await post('either', body), [1, '<hello>'])
      await assertRefused('rename?to=a', body, /^400 .* no parameter for the upload/)
    })

    it(`in ${way} prefers a required parameter, and then a typical name`, async () => {
      assert.deepEqual(await post('shrink', body), ['<hello>', 'plain'])
      assert.deepEqual(await post('label', body), ['unnamed', '<hello>'])
      assert.deepEqual(await post('store?name=a&data=b', body), ['a', '<hello>'])
      await assertRefused('compare?left=a&right=b', body, /^400 .* no parameter for the upload/)
    })
  }

  it('is refused if the text may have been meant as arguments', async () => {
    await assertRefused('save', JSON.stringify({ data: 1 }), /^415 .* use application\/json/)
    await assertRefused('price', 'ZMQ', /^415 /)
    for (const text of ['force=false', '']) await assertRefused('remove?name=a', text, /^415 /)
    await assertRefused('remove?name=a', fileOf('', 'force=false'), /^400 The body is not JSON/)
    assert.deepEqual(await post('keep?name=a', 'hello'), ['a', '<hello>'])
    await assertRefused('price', fileOf('application/xml', '<symbol/>'), /^415 /)
    await assertRefused('price', fileOf('', '{"symbol":'), /^400 The body is not JSON/)
    assert.deepEqual(await post('save', fileOf('', '{"data":1}')), [1])
    assert.deepEqual(await post('attach', '{"a":1}'), ['<{"a":1}>'])
    assert.deepEqual(await post('save', formOf(['data', fileOf('application/json', '[1]')])), ['<[1]>'])
  })

  it('can be a JSON file without a type, if the query has the other arguments', async () => {
    for (const content of ['["other","x"]', '[]', '{"a":1}', '{"name":"b","data":1}'])
      assert.deepEqual(await post('store?name=a', fileOf('', content)), ['a', `<${content}>`])
    assert.deepEqual(await post('store?name=a', fileOf('', '{"data":1}')), ['a', 1])
    assert.deepEqual(await post('store', fileOf('', '["b",1]')), ['b', 1])
  })

  it('is refused by a method without a parameter for bytes', async () => {
    for (const path of ['flush', 'rename']) await assertRefused(path, fileOf('image/png'), /^415 /)
    await assertRefused('save', fileOf('multipart/mixed'), /^415 /)
  })

  it("takes further arguments from a form's fields, and from the query", async () => {
    const form = formOf(['overwrite', 'true'], ['bytes', fileOf('image/png')], ['name', 'größe'])
    assert.deepEqual(await post('put', form), ['<hello>', 'größe', true])
    assert.deepEqual(await post('store?name=a', formOf(['data', fileOf('')])), ['a', '<hello>'])
    assert.deepEqual(await post('rename', formOf(['from', '1'], ['to', 'a'])), ['1', 'a'])
  })

  it('passes each file of a form to the parameter that its field names', async () => {
    const form = formOf(['right', fileOf(BYTES, 'new')], ['left', fileOf(BYTES, 'old')])
    assert.deepEqual(await post('compare', form), ['<old>', '<new>'])
  })

  it('is left out if no file was chosen in a form', async () => {
    const part = 'Content-Disposition: form-data; name="bytes"; filename=""'
    const headers = { 'content-type': 'multipart/form-data; boundary=x' }
    assert.deepEqual(await post('label', `--x\r\n${part}\r\n\r\n\r\n--x--\r\n`, headers), ['unnamed', null])
  })

  it('is refused if a file of its form would be lost or misplaced', async () => {
    const file = fileOf(BYTES)
    await assertRefused('save', formOf(['data', file], ['data', file]), /^400 .* several files/)
    await assertRefused('save', formOf(['data', file], ['other', file]), /^400 .* no argument 'other'/)
    await assertRefused('save', formOf(['data', 'text'], ['file', file]), /^400 .* no parameter/)
    await assertRefused(
      'typed',
      formOf(['name', file]),
      /^400 Argument 'name' of 'typed' does not take a file/,
    )
    await assertRefused('save', fileOf('multipart/form-data'), /^400 .* boundary/)
  })

  it('cannot be sent by a page of another origin, although it needs no preflight', async () => {
    const pages = [{ origin: 'https://example.org' }, { origin: 'null' }, { 'sec-fetch-site': 'cross-site' }]
    for (const body of ['hello', fileOf(''), formOf(['data', fileOf(BYTES)])]) {
      for (const headers of pages) assert.match(String(await post('save', body, headers)), /^403 /)
      assert.deepEqual(await post('save', body, { origin: new URL(gateway.url).origin }), ['<hello>'])
    }
  })

  it('is listed in the OpenAPI document with its other arguments', async () => {
    const { paths } = JSON.parse(await (await fetch(`${gateway.url}openapi.json`)).text())
    const { parameters, requestBody } = paths['/call/com.foo.files/store'].post
    assert.deepEqual(parameters, [{ name: 'name', in: 'query', required: false, schema: {} }])
    assert(BYTES in requestBody.content)
    assert(!(BYTES in paths['/call/com.foo.files/rename'].post.requestBody.content))
  })
})
