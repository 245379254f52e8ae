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
  purge: (force = false) => record(force),
  avatar: (user: string, image: Buffer | null = null) => record(user, image),
  portrait: (user: string, image: Buffer | null = null) => record(user, image),
  sketch: (user: string, image: Buffer | null = null) => record(user, image),
  crop: (image: Buffer | null = null, square = false) => record(image, square),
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
  portrait: { attachments: ['image', null] as const },
  sketch: { schema: { args: [z.string(), z.instanceof(Buffer).meta({ format: 'binary' }).optional()] } },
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
      assert.deepEqual(await post('put?name=a', body), ['<hello>', 'a', false])
    })

    it(`in ${way} skips the parameters whose schemas exclude bytes`, async () => {
      assert.deepEqual(await post('typed', body), ['unnamed', '<hello>'])
      assert.deepEqual(await post('either', body), [1, '<hello>'])
      await assertRefused('rename?to=a', body, /^400 .* no parameter for the upload/)
    })

    it(`in ${way} goes to a parameter with a name like data, or to the only required one, or to the only one`, async () => {
      assert.deepEqual(await post('label', body), ['unnamed', '<hello>'])
      await assertRefused('shrink', body, /^400 .* requires argument 'image'/)
      assert.deepEqual(await post('shrink?data=rich', body), ['<hello>', 'rich'])
      assert.deepEqual(await post('show?fileName=a', body), ['a', '<hello>'])
      assert.deepEqual(await post('avatar?user=a', body), ['a', '<hello>'])
    })

    it(`in ${way} is refused if several parameters could take it, or none`, async () => {
      await assertRefused('show', body, /^400 .* several .*: 'fileName', 'image'. Give the others a value/)
      await assertRefused('crop', body, /^400 .* several .*: 'image', 'square'/)
      assert.deepEqual(await post('crop?square=true', body), ['<hello>', true])
      for (const path of ['compare?left=a&right=b', 'store?name=a&data=b', 'price?symbol=a'])
        await assertRefused(path, body, /^400 .* no parameter for the upload/)
    })
  }

  it('of another type reaches an optional parameter only if the method declares that', async () => {
    const remedies = /^415 .* application\/octet-stream or in a form, .* option attachments/
    for (const type of ['image/png', 'application/yaml', 'text/csv', 'applicaton/json', 'text/plain', '']) {
      for (const path of ['purge', 'avatar?user=a', 'keep?name=a'])
        await assertRefused(path, fileOf(type), remedies)
      for (const path of ['portrait?user=a', 'sketch?user=a'])
        assert.deepEqual(await post(path, fileOf(type)), ['a', '<hello>'])
    }
  })

  it('is not seen in an empty string beside the arguments', async () => {
    assert.deepEqual(await post('price?symbol=ZMQ', ''), ['ZMQ'])
    assert.deepEqual(await post('purge?force=false', ''), [false])
    assert.deepEqual(await post('remove?name=a', ''), ['a', false])
    assert.deepEqual(await post('flush', ''), [])
    await assertRefused('show?fileName=a', '', /^400 .* requires argument 'image'/)
    assert.deepEqual(await post('store?name=a', ''), ['a', '<>'])
  })

  it('is refused if the text may have been meant as arguments', async () => {
    await assertRefused('save', JSON.stringify({ data: 1 }), /^415 .* Send arguments as application\/json/)
    for (const text of ['ZMQ', 'symbol=ZMQ', 'false']) await assertRefused('price', text, /^415 /)
    await assertRefused('show?fileName=a', 'false', /^415 /)
    await assertRefused('remove?name=a', 'force=false', /^415 /)
    await assertRefused('price', fileOf('application/xml', '<symbol/>'), /^415 /)
    await assertRefused('price', fileOf('', '{"symbol":'), /^415 .* without a type/)
    await assertRefused('price', fileOf('applicaton/json', '{"symbol":"ZMQ"}'), /^415 /)
    assert.deepEqual(await post('show?fileName=a', 'hello'), ['a', '<hello>'])
    assert.deepEqual(await post('attach', '{"a":1}'), ['<{"a":1}>'])
    assert.deepEqual(await post('save', formOf(['data', fileOf('application/json', '[1]')])), ['<[1]>'])
  })

  it('is not seen in JSON, whose refusal then says how to send a file', async () => {
    for (const type of ['', 'application/json']) {
      for (const content of ['["x","y"]', '{"a":1}', '{"name":"b","data":1}'])
        await assertRefused(
          'store?name=a',
          fileOf(type, content),
          /^400 .* If the body is a file, send it as/,
        )
      assert.deepEqual(await post('store?name=a', fileOf(type, '{"data":1}')), ['a', 1])
      assert.deepEqual(await post('store', fileOf(type, '["b",1]')), ['b', 1])
    }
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

  it('can be a part without a file name, whose other parts are decoded strictly', async () => {
    const postPart = (headers: string, content: string): Promise<unknown> => {
      const form = `--x\r\nContent-Disposition: form-data; name="data"${headers}\r\n\r\n${content}\r\n--x--\r\n`
      const file = new File([Buffer.from(form, 'latin1')], '')
      return post('save', file, { 'content-type': 'multipart/form-data; boundary=x' })
    }
    assert.deepEqual(await postPart(`\r\nContent-Type: ${BYTES}`, '42'), ['<42>'])
    assert.deepEqual(await postPart('\r\nContent-Type: text/plain; charset=latin1', '\xf6'), ['ö'])
    assert.deepEqual(await postPart('\r\nContent-Transfer-Encoding: base64', 'aGk='), ['hi'])
    assert.deepEqual(await postPart('', '\xef\xbb\xbfa'), ['\ufeffa'])
    assert.match(String(await postPart('', '\xff\xfea\0')), /^400 .* 'data' is not valid UTF-8. .* file name/)
    assert.match(String(await postPart('\r\nContent-Transfer-Encoding: quoted-printable', '=41')), /^415 /)
    assert.match(String(await postPart('; filename="\xf6"', 'a')), /^400 .* headers in UTF-8/)
  })

  it('is refused if its form has too many fields', async () => {
    const form = `${'--x\r\nContent-Disposition: form-data; name="data"\r\n\r\n1\r\n'.repeat(10_001)}--x--`
    const headers = { 'content-type': 'multipart/form-data; boundary=x' }
    assert.match(String(await post('save', form, headers)), /^413 .* more than 10000 fields/)
  })

  it('is refused if a file of its form would be lost or misplaced', async () => {
    const file = fileOf(BYTES)
    await assertRefused('save', formOf(['data', file], ['data', file]), /^400 .* several files/)
    await assertRefused('save', formOf(['data', file], ['other', file]), /^400 .* no argument 'other'/)
    await assertRefused('save', formOf(['data', 'text'], ['data', file]), /^400 .* both a file and a text/)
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
