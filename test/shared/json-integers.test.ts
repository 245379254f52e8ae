import { deepEqual, equal, fail, throws } from 'node:assert/strict'
import { parseJsonExactly } from '../../packages/shared/src/json-integers.ts'
import { fc } from '../helpers/fast-check.ts'

describe('parseJsonExactly', () => {
  it('replaces an integer that would be rounded, wherever it stands', () => {
    const digits = '1800000000123456789'
    equal(parseJsonExactly(digits, String), digits)
    deepEqual(parseJsonExactly(`{"a":${digits},"b":[-${digits},\n${digits}]}`, String), {
      a: digits,
      b: [`-${digits}`, digits],
    })
  })

  it('replaces the first integer above 2⁵³, and none below it', () => {
    const text = '[9007199254740991,9007199254740992,9007199254740993]'
    deepEqual(parseJsonExactly(text, BigInt), [2 ** 53 - 1, 2 ** 53, 2n ** 53n + 1n])
  })

  it('keeps strings, fractions and exponents', () => {
    const text = '[" 1800000000123456789",1800000000123456789.5,1800000000123456789e2,0.1800000000123456789]'
    deepEqual(parseJsonExactly(text, fail), JSON.parse(text))
  })

  it('replaces nothing that JSON.stringify has written', async () => {
    const largeDouble = fc.double({ min: 2 ** 52, max: 1e22, noNaN: true })
    await fc.assert(
      fc.property(fc.tuple(fc.jsonValue(), largeDouble), (value) => {
        const text = JSON.stringify(value)
        deepEqual(parseJsonExactly(text, fail), JSON.parse(text))
      }),
    )
  })

  it('keeps the digits of every integer', async () => {
    const integer = fc.integer({ min: 1, max: 30 }).chain((length) => {
      const max = 10n ** BigInt(length)
      return fc.bigInt({ min: -max, max })
    })
    await fc.assert(
      fc.property(fc.array(integer), (integers) => {
        const parsed = parseJsonExactly(`[${integers}]`, String) as unknown[]
        deepEqual(parsed.map(String), integers.map(String))
      }),
    )
  })

  it('throws for text that is not JSON', () => {
    for (const text of ['[1,', '[1800000000123456789,'])
      throws(() => parseJsonExactly(text, String), SyntaxError)
  })
})
