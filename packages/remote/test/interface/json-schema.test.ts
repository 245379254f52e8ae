import assert from 'node:assert/strict'
import { PassThrough } from 'node:stream'
import { execute } from '../../src/cli/execute.ts'
import { HttpGateway } from '../../src/http.ts'
import { type Context, type Daemon, introspect, Nameserver, type Schema } from '../../src/index.ts'
import { formatType } from '../../src/interface/json-schema.ts'
import { useFixtures } from '../helpers/fixtures.ts'

/** Creates a schema that implements Standard JSON Schema, as zod 4 does. */
function createSchema(json: Record<string, unknown>): Schema {
  const toJsonSchema = ({ target }: { target: string }): Record<string, unknown> => {
    if (target !== 'draft-2020-12') throw new Error('not this one')
    return { $schema: 'https://json-schema.org/draft/2020-12/schema', ...json }
  }
  return {
    '~standard': {
      version: 1,
      vendor: 'the tests',
      validate: (value) => (value === undefined ? { issues: [{ message: 'is required' }] } : { value }),
      jsonSchema: { input: toJsonSchema, output: toJsonSchema },
    },
  }
}

/** A schema that JSON Schema cannot express. */
const date: Schema = {
  '~standard': {
    version: 1,
    vendor: 'the tests',
    validate: (value) => ({ value }),
    jsonSchema: {
      input: () => assert.fail('Date cannot be represented in JSON Schema'),
      output: () => assert.fail('Date cannot be represented in JSON Schema'),
    },
  },
}

const TREE = { $ref: '#/$defs/node', $defs: { node: { type: 'object' } } }

describe('the schemas of arguments and results', () => {
  const { daemon: start, context, also } = useFixtures()
  let names: Nameserver
  let daemon: Daemon
  let com: Context

  beforeEach(async () => {
    names = also(await Nameserver.start({ address: 'tcp://127.0.0.1:*', grace: 100 }))
    daemon = await start({ nameserver: names.address })
    const text = createSchema({ type: 'string', description: 'as the exchange has it' })
    const schema = {
      args: [text, createSchema({ enum: ['EUR', 'USD'] }), date, createSchema(TREE)],
      result: createSchema({ type: 'string' }),
    }
    daemon.provide(
      'com.foo.stock',
      {
        price: (symbol: unknown, currency: unknown = 'EUR', when: unknown = null, tree: unknown = null) =>
          `${typeof symbol} ${symbol} in ${currency} ${when} ${tree}`,
        plain: (value: unknown, other?: unknown) => [value, other],
      },
      { methods: { price: { schema, idempotent: true, doc: 'What it costs' } }, data: { owner: 'ada' } },
    )
    await daemon.registered
    com = context({ nameserver: names.address })
  })

  it('are published by introspect() as JSON Schema if the schema library can convert them', async () => {
    const { methods, data } = await introspect(com.connect(daemon.address, 'com.foo.stock'))
    assert.deepEqual(data, { owner: 'ada' })
    assert.equal(methods.plain?.schema, null)
    assert.deepEqual(methods.price?.schema, {
      arguments: {
        type: 'object',
        properties: {
          symbol: { type: 'string', description: 'as the exchange has it' },
          currency: { enum: ['EUR', 'USD'] },
          when: {},
          tree: { $id: 'tree', ...TREE },
        },
        required: ['symbol'],
        additionalProperties: false,
      },
      result: { type: 'string' },
    })
  })

  it('decide whether the gateway and the CLI parse a numeric string as a number', async () => {
    const gateway = also(await HttpGateway.start({ context: com }))
    const answer = await fetch(`${gateway.url}call/com.foo.stock/price?symbol=42&when=1`)
    assert.equal(await answer.json(), 'string 42 in EUR 1 null')
    const readOutput = async (...args: string[]): Promise<string> => {
      const stdout = new PassThrough()
      const chunks: string[] = []
      stdout.on('data', (chunk) => chunks.push(String(chunk)))
      const streams = { stdin: new PassThrough(), stdout, stderr: process.stderr, env: {} }
      const { signal } = new AbortController()
      assert.equal(
        await execute(['call', 'com.foo.stock', ...args, '-n', names.address], { ...streams, signal }),
        0,
      )
      return chunks.join('')
    }
    assert.equal(await readOutput('price', '42'), '"string 42 in EUR null null"\n')
    assert.equal(await readOutput('price', 'symbol=42', 'when=2', '--named'), '"string 42 in EUR 2 null"\n')
    assert.equal(await readOutput('plain', '42', 'x'), '[42,"x"]\n')
    assert.equal(
      await readOutput(),
      'price(symbol: string, currency?: "EUR" | "USD", when?, tree?): string\tWhat it costs\nplain(value, other)\n',
    )
  })

  it('are formatted as TypeScript types', () => {
    const texts: [unknown, string][] = [
      [{ type: 'integer' }, 'number'],
      [{ type: ['string', 'null'] }, 'string | null'],
      [{ type: 'array', items: { anyOf: [{ type: 'string' }, { const: 1 }] } }, '(string | 1)[]'],
      [
        { type: 'object', properties: { a: { type: 'boolean' }, b: {} }, required: ['a'] },
        '{ a: boolean; b?: unknown }',
      ],
      [{ type: 'object' }, 'object'],
      [{ type: 'array' }, 'unknown[]'],
      [true, 'unknown'],
    ]
    for (const [schema, text] of texts) assert.equal(formatType(schema), text)
  })
})
