// Real clients send each kind of body to each kind of method. Whatever a caller sends must arrive intact, or be
// refused with a remedy. The ways that the manual recommends must arrive.

import assert from 'node:assert/strict'
import { inspect, isDeepStrictEqual } from 'node:util'
import { z } from 'zod'
import { describeWith } from '../../../../../test/helpers/describe-with.ts'
import { HttpGateway } from '../../../src/http.ts'
import { TestBed } from '../../../src/testing.ts'
import { LONG_TIMEOUTS } from '../../helpers/fixtures.ts'
import { CLIENTS, type ClientResponse, type RequestBody } from './clients.ts'

const BYTES_TYPE = 'application/octet-stream'
const LONG_ID = '1800000000123456789'
const REMEDY = /\b(send|give|remove|encode)\b/i

/** Shows bytes and text alike, because a form's text field arrives intact as a string. */
const show = (value: unknown): unknown =>
  typeof value === 'string' || Buffer.isBuffer(value) ? Buffer.from(value).toString('latin1') : value
const echo = (...args: unknown[]): unknown[] => args.map(show)

const SERVICE = {
  save: (data: unknown) => echo(data),
  store: (name: unknown, data: unknown) => echo(name, data),
  resize: (image: unknown, width: unknown = 100) => echo(image, width),
  avatar: (user: unknown, image: unknown = null) => echo(user, image),
  attach: (user: unknown, image: unknown = null) => echo(user, image),
  typed: (name: unknown, image: unknown) => echo(name, image),
  setMaintenance: (enabled: unknown) => echo(enabled),
  purge: (force: unknown = false) => echo(force),
}
const METHODS = {
  attach: { attachments: ['image', null] as const },
  typed: { schema: { args: [z.string(), z.custom((value) => value !== undefined)] } },
}

interface Target {
  readonly path: string
  /** The arguments for a file with this content. Absent if the method takes no file. */
  readonly withFile?: (content: unknown) => unknown[]
  /** The arguments without a body. Absent if a required one is then missing. */
  readonly withoutBody?: unknown[]
  /** The parameter that the body supplies. */
  readonly parameter: string
}

const TARGETS: readonly Target[] = [
  { path: 'save', parameter: 'data', withFile: (file) => [file] },
  { path: 'store?name=a', parameter: 'data', withFile: (file) => ['a', file] },
  { path: 'resize', parameter: 'image', withFile: (file) => [file, 100] },
  { path: 'resize?width=5&_=1', parameter: 'image', withFile: (file) => [file, 5] },
  { path: 'typed?name=7', parameter: 'image', withFile: (file) => ['7', file] },
  { path: 'avatar?user=a', parameter: 'image', withFile: (file) => ['a', file], withoutBody: ['a', null] },
  { path: 'attach?user=a', parameter: 'image', withFile: (file) => ['a', file], withoutBody: ['a', null] },
  { path: 'setMaintenance?enabled=false', parameter: 'enabled', withoutBody: [false] },
  { path: 'purge?force=false', parameter: 'force', withoutBody: [false] },
]

const CONTENTS = [
  Buffer.from(Array.from({ length: 256 }, (_, index) => 255 - index)),
  Buffer.from('Größe\r\nzwei'),
  Buffer.from('{"rows":[1,2]}'),
]

interface Cell {
  readonly path: string
  readonly body: RequestBody
  /** The arguments with which the method may run. */
  readonly allowed: readonly unknown[]
  readonly mustRun: boolean
}

function listCells({ path, parameter, withFile, withoutBody }: Target): Cell[] {
  const toCell = (body: RequestBody, value: unknown, isRecommended = false): Cell => ({
    path,
    body,
    allowed: withFile ? [withFile(value)] : [],
    mustRun: isRecommended && withFile !== undefined,
  })
  const files = CONTENTS.flatMap((content) => {
    const file = show(content)
    const isJson = content[0] === '{'.charCodeAt(0)
    return [
      toCell({ kind: 'bytes', content }, file),
      toCell({ kind: 'bytes', content, type: 'image/png' }, file),
      toCell({ kind: 'bytes', content, type: BYTES_TYPE }, file, true),
      toCell({ kind: 'form', content, field: parameter, fileName: 'a.bin' }, file, true),
      toCell({ kind: 'form', content, field: 'attachment', fileName: 'a.bin' }, file, true),
      // A text field that is JSON is parsed
      ...(isJson ? [] : [toCell({ kind: 'form', content, field: parameter }, file)]),
    ]
  })

  const json = Buffer.from(`{"${parameter}":${LONG_ID}}`)
  const empty: Cell = {
    path,
    body: { kind: 'text', content: Buffer.alloc(0) },
    allowed: [withFile?.(''), withoutBody],
    mustRun: withoutBody !== undefined,
  }
  return [
    ...files,
    toCell({ kind: 'text', content: Buffer.from('hello') }, 'hello'),
    toCell({ kind: 'json', content: json }, LONG_ID, true),
    empty,
  ]
}

function isRight({ body, allowed, mustRun }: Cell, { status, text }: ClientResponse): boolean {
  const result = JSON.parse(text)
  if (status === 200) return allowed.some((each) => isDeepStrictEqual(each, result))
  const namesRemedy =
    REMEDY.test(result.error) || (body.content.length === 0 && /requires arg/.test(result.error))
  return !mustRun && status >= 400 && status < 500 && namesRemedy
}

describe('bodies from real HTTP clients', () => {
  let bed: TestBed
  let gateway: HttpGateway
  before(async () => {
    bed = await TestBed.start({ context: LONG_TIMEOUTS })
    bed.daemon.provide('com.foo.files', SERVICE, { methods: METHODS })
    await bed.daemon.registered
    gateway = await HttpGateway.start({ context: bed.context, grace: 0, timeout: 50_000 })
  })
  after(async () => {
    await gateway.close()
    await bed.close()
  })

  for (const { name, isInstalled, sendAll } of CLIENTS)
    describeWith(name, isInstalled, `sent with ${name}`, function () {
      this.timeout(180_000)
      it('arrive intact, or are refused with a remedy', async () => {
        const cells = TARGETS.flatMap(listCells)
        const url = `${gateway.url}call/com.foo.files/`
        const responses = await sendAll(cells.map(({ path, body }) => ({ url: url + path, body })))
        assert.equal(responses.length, cells.length)

        const wrong = cells.flatMap((cell, index) => {
          const response = responses[index] as ClientResponse
          const body = inspect(cell.body, { breakLength: Number.POSITIVE_INFINITY })
          return isRight(cell, response) ? [] : `${cell.path} ${body}: ${response.status} ${response.text}`
        })
        assert.deepEqual(wrong, [])
      })
    })
})
