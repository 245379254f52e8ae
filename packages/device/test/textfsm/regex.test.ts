import { deepEqual, equal, throws } from 'node:assert/strict'
import { toRegExp } from '../../src/textfsm/regex.ts'

/** Returns the text that Python's `re.match` would match, or null. */
function match(pattern: string, text: string): string | null {
  return toRegExp(pattern).exec(text)?.[0] ?? null
}

describe('A Python regular expression', () => {
  const cases: [title: string, pattern: string, text: string, found: string | null][] = [
    ['matches only at the beginning', 'b', 'ab', null],
    ['begins and ends with \\A and \\Z', String.raw`\Aab\Z`, 'ab', 'ab'],
    ['refers to named groups', '(?P<x>a|b)-(?P=x)', 'b-b', 'b-b'],
    ['refers to groups by number, also before a digit', String.raw`(a|b)\1[1]`, 'bb1', 'bb1'],
    ['has a bracket at the beginning of a class', '[]a]+', 'a]b', 'a]'],
    ['has a bracket, a dash and a caret in a class', '[[a^-]+', 'a[^-b', 'a[^-'],
    ['treats braces without a count as literal', 'a{b}{,2}', 'a{b}}', 'a{b}}'],
    ['accepts a count without a lower bound', 'a{,2}', 'aaa', 'aa'],
    ['accepts unnecessary escapes', String.raw`\-\"\<\:\/\#`, '-"<:/#', '-"<:/#'],
    ['accepts numeric escapes', String.raw`\x41\u0042\103\0?`, 'ABC', 'ABC'],
    ['matches Unicode letters and digits', String.raw`\w+ \d+`, 'Größe ٣x', 'Größe ٣'],
    ['accepts negated class escapes inside a class', String.raw`[\W\d]+`, '- ,7é', '- ,7'],
    ['matches Unicode word boundaries', String.raw`é\b.`, 'é-', 'é-'],
    ['ignores case in the whole pattern', 'a(?i)B[c-e]', 'AbD', 'AbD'],
    ['ignores case in a single group', '(?i:ab)c', 'ABC', null],
    ['can be restricted to ASCII', String.raw`(?a)\w+`, 'aé', 'a'],
    ['skips spaces and comments', '(?x) a b # c', 'abc', 'ab'],
    ['skips comments in groups', 'a(?#no)b', 'ab', 'ab'],
    ['repeats a negated class an exact number of times', '(?:[^ ]+, ){2}V', 'x, y, V', 'x, y, V'],
    ['can repeat a lookahead', '(?=a)?a', 'a', 'a'],
    ['supports lookbehind', '..(?<!b)', 'ab', null],
  ]
  for (const [title, pattern, text, found] of cases) it(title, () => equal(match(pattern, text), found))

  it('for a row of dashes fails to match without catastrophic backtracking', () => {
    const patterns = [
      '(-+\\s*)+',
      '(\\s*-*)*\\s*',
      '(-+(\\s+)?)+',
      '(?:\\s*-+\\s*)+',
      '(?:\\s*-+)+',
      '(?:-+(?:\\s+)?)+',
    ]
    for (const pattern of patterns) {
      equal(match(`${pattern}$`, `${'-'.repeat(40)}${' '.repeat(40)}-x`), null, pattern)
      equal(match(pattern, '-- ---x'), '-- ---', pattern)
      equal(match(`${pattern}-x`, '-- ---x'), '-- ---x', pattern)
    }
  })

  it('captures an empty string in an optional group that matches zero characters', () => {
    equal(toRegExp('(a*)?b').exec('b')?.[1], '')
    equal(toRegExp('(a*)*b').exec('b')?.[1], '')
    equal(toRegExp('(a)?b').exec('b')?.[1], undefined)
  })

  it("keeps a group's capture from an earlier repetition", () => {
    const groups = (pattern: string, text: string) => ({ ...toRegExp(pattern).exec(text)?.groups })
    deepEqual(groups(String.raw`\d+\s+((?P<x>\w+)?\s)+\s+(?P<y>\S+)`, '120  BR      Eth1'), {
      x: 'BR',
      y: 'Eth1',
    })
    deepEqual(groups('(?:(?P<x>a)|(?P<y>b)|c)*', 'abc'), { x: 'a', y: 'b' })
    deepEqual(groups('(?:(?P<x>a)|b)*c', 'c'), { x: undefined })
  })

  const refused: [pattern: string, cause: RegExp][] = [
    ['a++', /possessive quantifiers such as \+\+ are not supported/],
    ['(?>a)', /atomic groups/],
    ['(a)?(?(1)b|c)', /conditions/],
    ['(?<x>a)', /\(\?P<name>…\)/],
    ['(?P<x>a)(?P<x>b)', /two groups named x/],
    ['(?P=x)', /no group x/],
    [String.raw`\1`, /no group 1/],
    [String.raw`\y`, /\\y is not supported/],
    ['*', /nothing before \*/],
    ['a|?', /nothing before \?/],
    ['(a', /a \( has no \)/],
    ['a)', /a \) has no \(/],
    ['[a', /a \[ has no \]/],
    ['[a-', /a \[ has no \]/],
    ['[b-a]', /a range/],
    [String.raw`[\d-a]`, /a range/],
    ['a\\', /ends with a backslash/],
    ['a{2,1}', /numbers out of order/],
    [String.raw`\U00110000`, /not a valid Unicode character/],
    [String.raw`(?i)(a)\1`, /references/],
  ]
  for (const [pattern, cause] of refused)
    it(`is rejected with InvalidPattern: ${pattern}`, () =>
      throws(() => toRegExp(pattern), { name: 'InvalidPattern', message: cause }))
})
