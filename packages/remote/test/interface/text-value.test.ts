import assert from 'node:assert/strict'
import { parseTextValue, parseTextValues } from '../../src/interface/text-value.ts'

describe('parsing a value from a string', () => {
  it('parses JSON, but leaves strings such as 007 and 1.10 unchanged, because a number would print differently', () => {
    const values = {
      42: 42,
      '-1.5': -1.5,
      0: 0,
      true: true,
      null: null,
      '{"a":[1]}': { a: [1] },
      '"12"': '12',
    }
    for (const [text, value] of Object.entries(values)) assert.deepEqual(parseTextValue(text), value)
    for (const text of ['12E3', '7e10', '1e999', '007', '1.10', '-0', ' 42', '12345678901234567890', 'a', ''])
      assert.equal(parseTextValue(text), text)
  })

  it('follows the type that the method expects', () => {
    const nullable = { type: ['string', 'null'] }
    assert.deepEqual([parseTextValue('42', nullable), parseTextValue('null', nullable)], ['42', null])
    const either = { anyOf: [{ type: 'integer' }, { type: 'null' }] }
    const numbers = ['1.50', '12E3', '1e999', '12345678901234567890'].map((each) =>
      parseTextValue(each, either),
    )
    assert.deepEqual(numbers, [1.5, 12_000, '1e999', '12345678901234567890'])
    assert.deepEqual(parseTextValue('12', { type: ['string', 'number'] }), 12)
    assert.equal(parseTextValue('true', { type: 'string' }), 'true')
  })

  it('returns an array if an argument is given several times or its schema expects an array', () => {
    assert.deepEqual(parseTextValues(['a', '2', '2e3']), ['a', 2, '2e3'])
    const texts = { type: 'array', items: { type: 'string' } }
    assert.deepEqual(parseTextValues(['1', '2'], texts), ['1', '2'])
    assert.deepEqual(parseTextValues(['1'], texts), ['1'])
    assert.deepEqual(parseTextValues(['["1"]'], texts), ['1'])
    assert.equal(parseTextValues(['1'], undefined), 1)
  })
})
