import { throws } from 'node:assert/strict'
import { type Configuration, driver } from '../../src/index.ts'

describe('driver() with an invalid configuration field', () => {
  const mistakes: [object | string, RegExp][] = [
    ['show run', /configuration is not an object/],
    [{}, /configuration\.show is missing/],
    [{ show: 'a', write: 'b' }, /configuration\.write is not a field\. Valid fields: show, save/],
    [{ show: 'a\nb' }, /configuration\.show is not one line/],
    [{ show: 'a', commit: 'b', confirm: 'c' }, /configuration\.confirm has no %m/],
    [{ show: 'a', discard: 'b' }, /configuration\.commit is missing/],
    [{ show: 'a', grammar: 'blocks' }, /configuration\.grammar is not an object/],
    [{ show: 'a', grammar: { shorts: [] } }, /configuration\.grammar\.shorts is not a field/],
    [
      { show: 'a', grammar: { short: [/a/, /(a+)+/] } },
      /configuration\.grammar\.short\[1\] has nested quantifiers/,
    ],
    [
      { show: 'a', grammar: { short: ['a'] } },
      /configuration\.grammar\.short\[0\] is not a regular expression/,
    ],
  ]
  for (const [configuration, message] of mistakes)
    it(`throws InvalidDriver matching ${message}`, () => {
      const data = { name: 'wrong', configuration: configuration as Configuration }
      throws(() => driver(data), { name: 'InvalidDriver', message })
    })
})
