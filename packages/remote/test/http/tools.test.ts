import assert from 'node:assert/strict'
import { Validator } from '@seriousme/openapi-schema-validator'
import { until } from '../../../../test/helpers/until.ts'
import { HttpGateway } from '../../src/http.ts'
import { Demo, type JsonSchema, type Schema } from '../../src/index.ts'
import { TestBed } from '../../src/testing.ts'
import { LONG_TIMEOUTS } from '../helpers/fixtures.ts'

const schemaOf = (json: JsonSchema): Schema => ({
  '~standard': {
    version: 1,
    vendor: 'test',
    validate: (value) => ({ value }),
    jsonSchema: { input: () => json, output: () => json },
  },
})

describe("the gateway's support for external tools", () => {
  let bed: TestBed
  let gateway: HttpGateway
  const key = 'a key of sufficient length'
  const get = (path: string, headers: Record<string, string> = {}): Promise<Response> =>
    fetch(gateway.url + path, { headers: { 'x-czmq-key': key, ...headers } })
  beforeEach(async () => {
    bed = await TestBed.start({ context: LONG_TIMEOUTS, daemon: { service: '/one' } })
    gateway = await HttpGateway.start({ context: bed.context, key, grace: 0 })
  })
  afterEach(async () => {
    await gateway.close()
    await bed.close()
  })

  it('the OpenAPI document is valid, and includes the schemas of methods', async () => {
    const node = schemaOf({
      type: 'object',
      properties: { default: { $ref: '#' }, leaf: { $ref: '#/$defs/leaf' } },
      $defs: { leaf: { type: 'string' } },
    })
    const about = { idempotent: true, schema: { args: [node, schemaOf({ type: 'integer' })], result: node } }
    const object = { prune: (tree: unknown, _depth = 1) => tree, grow: (tree: unknown, _depth = 1) => tree }
    bed.daemon.provide('com.foo.trees', object, {
      methods: { prune: about, grow: { ...about, idempotent: false } },
    })
    bed.daemon.provide(Demo)
    const closed = await bed.start({ rules: [] })
    closed.provide('com.foo.closed', { run: () => 1 })
    await Promise.all([bed.daemon.registered, closed.registered])
    const text = await (await get('openapi.json')).text()
    assert.deepEqual(await new Validator().validate(JSON.parse(text)), { valid: true })
    const { openapi, paths, components, 'x-czmq-unavailable': unavailable } = JSON.parse(text)
    assert.equal(openapi, '3.1.0')
    assert.deepEqual(Object.keys(paths['/call/com.foo.trees/grow']), ['parameters', 'post'])
    const depth = { name: '_depth', in: 'query', required: false, schema: { type: 'integer' } }
    assert.deepEqual(paths['/call/com.foo.trees/prune'].get.parameters[1], depth)
    const root = '#/components/schemas/com.foo.trees.grow.tree'
    const properties = { default: { $ref: root }, leaf: { $ref: `${root}.leaf` } }
    assert.deepEqual(components.schemas['com.foo.trees.grow.tree'].properties, properties)
    assert.deepEqual(components.schemas['com.foo.trees.grow.tree.leaf'], { type: 'string' })
    assert.doesNotMatch(text, /\$defs|\$id/)
    assert.deepEqual(Object.keys(unavailable), ['com.foo.closed'])
  })

  it('/metrics reports an unresponsive service as down, and /health stays ok until the nameserver closes', async () => {
    const silent = await bed.start({ service: '/silent', metrics: true, grace: 0 })
    for (const each of [bed.daemon, silent]) each.provide('com.foo.a', { run: () => 1 })
    silent.use(() => new Promise(() => {}))
    await Promise.all([bed.daemon.registered, silent.registered])
    const metrics = get('metrics')
    const health = await fetch(`${gateway.url}health`)
    assert.deepEqual([health.status, await health.json()], [200, { status: 'ok' }])
    const lines = (await (await metrics).text())
      .split('\n')
      .filter((each) => each.startsWith('czmq_remote_up'))
    assert.deepEqual(lines.sort(), [
      'czmq_remote_up{service="/one"} 1',
      'czmq_remote_up{service="/silent"} 0',
    ])
    await Promise.all([bed.daemon.close(), silent.close()])
    await bed.nameserver.close()
    await until(async () => (await fetch(`${gateway.url}health`)).status === 503)
  })

  it('x-czmq-service selects the instance to call, and describing a protected interface requires a valid token', async () => {
    const validate = (token: string) => (token === 'good' ? { name: 'ada', roles: [] } : null)
    const other = await bed.start({ service: '/två', authentication: { policy: 'required', validate } })
    for (const each of [bed.daemon, other])
      each.provide('com.foo.a', { who: () => each.service }, { methods: { who: { idempotent: true } } })
    await Promise.all([bed.daemon.registered, other.registered])
    const chosen = { 'x-czmq-service': '/tv%C3%A5' }
    assert.equal(
      await (await get('call/com.foo.a/who', { ...chosen, 'x-czmq-token': 'good' })).json(),
      '/två',
    )
    assert.equal(await (await get('call/com.foo.a/who', { 'x-czmq-service': '/one' })).json(), '/one')
    const refused = [
      chosen,
      { ...chosen, 'x-czmq-token': 'bad' },
      { 'x-czmq-service': '/none' },
      { 'x-czmq-service': '%' },
    ]
    const statuses = refused.map(async (headers) => (await get('call/com.foo.a/$meta', headers)).status)
    assert.deepEqual(await Promise.all(statuses), [403, 403, 404, 400])
  })
})
