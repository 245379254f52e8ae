import assert from 'node:assert/strict'
import { fc } from '../../../../test/helpers/fast-check.ts'
import { readSmallJson, stringifyJson } from '../../src/protocol/small-json.ts'

const read = (json: string): unknown => readSmallJson(Buffer.from(json))

/** Returns the result of `JSON.parse`, or undefined for invalid JSON. */
function tryJsonParse(json: string): unknown {
  try {
    return JSON.parse(json)
  } catch {
    return undefined
  }
}

describe('the fast path for small JSON', () => {
  it('gives the same result as JSON.parse() for any input that it accepts', () => {
    fc.assert(
      fc.property(fc.json(), (json) => {
        const value = read(json)
        if (value !== undefined) assert.deepStrictEqual(value, tryJsonParse(json))
      }),
      { numRuns: 2000 },
    )
  })

  it('does not accept damaged JSON that JSON.parse rejects', () => {
    const plain =
      '{"id":12,"interface":"com.foo","method":"add","ttl":5000,"args":[1,-2,"three",true,null,{}]}'
    fc.assert(
      fc.property(fc.nat(plain.length - 1), fc.integer({ min: 0, max: 127 }), (at, byte) => {
        const damaged = plain.slice(0, at) + String.fromCharCode(byte) + plain.slice(at + 1)
        for (const json of [damaged, plain.slice(0, at), plain + damaged.slice(at)]) {
          const value = read(json)
          if (value !== undefined) assert.deepStrictEqual(value, tryJsonParse(json))
        }
      }),
      { numRuns: 5000 },
    )
  })

  it('tells apart names that have the same hash and length', () => {
    const names = ['Aa', 'BB', 'Aa', 'AaBB', 'BBAa', 'AaAa', 'BB']
    assert.deepStrictEqual(read(JSON.stringify(names)), names)
  })

  it('parses the headers of calls and replies without JSON.parse', () => {
    const call = {
      id: 9_007_199_254_740,
      interface: 'com.foo.stock',
      method: 'price',
      ttl: 5000,
      args: ['ZMQ', -1],
    }
    for (const header of [call, { id: 1, code: 0, result: null }, { id: 1, code: 0, result: { a: [true] } }])
      assert.deepStrictEqual(read(JSON.stringify(header)), header)
  })

  it('returns undefined for unsupported or invalid input, such as floats, escapes and __proto__ keys', () => {
    for (const json of [
      '01',
      '-0',
      '1e3',
      '1.5',
      '12345678901234567',
      '{"__proto__":1}',
      '"\\n"',
      '"ü"',
      '"a\nb"',
      ' 1',
      '[1,]',
      '[,1]',
      '{"a":1,}',
      '{a:1}',
      'nul',
      'nulls',
      '',
      '-',
      '"',
    ])
      assert.equal(read(json), undefined, json)
  })

  it('serialises like JSON.stringify', () => {
    const json = fc.jsonValue().filter((value) => !JSON.stringify(value).includes('-0'))
    fc.assert(fc.property(json, (value) => assert.equal(stringifyJson(value), JSON.stringify(value))))
    fc.assert(
      fc.property(fc.array(fc.integer()), (value) =>
        assert.equal(stringifyJson(value), JSON.stringify(value)),
      ),
    )
  })
})
