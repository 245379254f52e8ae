import assert from 'node:assert/strict'
import { format, inspect } from 'node:util'
import { introspect, oneway } from '../../src/index.ts'
import { useFixtures } from '../helpers/fixtures.ts'

describe('a proxy', () => {
  const { context, daemon } = useFixtures()

  it('can be formatted and inspected without making a call', async () => {
    const service = await daemon({ metrics: true })
    service.provide('test.echo', { echo: (value: unknown) => value })
    const proxy = context().connect<{ echo(value: unknown): unknown }>(service.address, 'test.echo')
    for (const each of [proxy, oneway(proxy)]) {
      const texts = [
        format('%o', each),
        format('%s', each),
        inspect(each, { showProxy: true }),
        inspect(each),
      ]
      for (const text of [...texts, each.toString(), [each].toLocaleString(), `${each.valueOf()}`])
        assert.ok(text.includes(`Remote { test.echo at ${service.address} }`), text)
    }
    assert.equal(inspect(Object.getPrototypeOf(proxy)), 'Remote {}')
    await introspect(proxy)
    const counted = service.metrics().map((each) => [each.interface, each.method, each.calls])
    assert.deepEqual(counted, [['test.echo', 'introspect', 1]])
  })

  it('sends objects with a "constructor" or "prototype" key, but rejects constructor.prototype', async () => {
    const service = await daemon()
    service.provide('test.echo', { echo: (value: unknown) => value })
    const proxy = context().connect<{ echo(value: unknown): unknown }>(service.address, 'test.echo')
    const team = {
      constructor: { name: 'Lotus', $: 1 },
      cars: [{ prototype: true, constructor: new Date(1) }],
    }
    assert.deepEqual(await proxy.echo(team), team)
    await assert.rejects(async () => proxy.echo({ constructor: { prototype: {} } }), {
      name: 'TypeError',
      message: 'A key "constructor" with a "prototype" in it cannot be sent',
    })
  })
})
