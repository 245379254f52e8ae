import { deepEqual, throws } from 'node:assert/strict'
import { readTemplate } from '../../src/textfsm/template.ts'

const VALUE = String.raw`Value PORT (\S+)`

describe('A template', () => {
  it('may have comments, tabs and any line endings', () => {
    const text = `# ports\r\n${VALUE}\r\n # more\r\nValue\tList,Required\tVLAN\t(\\d+)\r\n\r\nStart\r\n\t^$PORT -> Record\r\n# end\r\n`
    const { values, states } = readTemplate(text, 'ports')
    deepEqual(
      values.map(({ name, options }) => [name, ...options]),
      [['PORT'], ['VLAN', 'List', 'Required']],
    )
    deepEqual(
      states.get('Start')?.map(({ line, record }) => [line, record]),
      [[7, 'Record']],
    )
  })

  const wrong: [text: string, message: string][] = [
    ['', 'x:1: there is no state Start'],
    ['Start\n', 'x:1: expected "Value [options] NAME (pattern)", not "Start"'],
    [
      `${VALUE}\nStart\n`,
      'x:2: expected "Value [options] NAME (pattern)", or an empty line before the first state, not "Start"',
    ],
    ['Value A [a]', 'x:1: expected "Value [options] NAME (pattern)", not "Value A [a]"'],
    ['Value A (a)+', 'x:1: the pattern of A must end with )'],
    ['Value A-B (a)', 'x:1: A-B is not a valid value name: use letters, digits and _'],
    [`${VALUE}\n${VALUE}`, 'x:2: the value PORT is defined twice'],
    ['Value Keys A (a)', 'x:1: unknown option Keys: use Required, Filldown, Fillup, List, Key'],
    ['Value Key,Key A (a)', 'x:1: the option Key is given twice'],
    ['Value A (a++)', 'x:1: in (a++), possessive quantifiers such as ++ are not supported'],
    [
      `${VALUE}\n\n  ^a`,
      'x:3: this rule belongs to no state: remove the empty line before it, or name a state',
    ],
    [`${VALUE}\n\nRecord`, 'x:3: "Record" is not a valid state name'],
    [`${VALUE}\n\nStart\n\nStart`, 'x:5: the state Start is defined twice'],
    [`${VALUE}\n\nStart\n^a`, 'x:4: expected a rule, which begins with spaces and ^, not "^a"'],
    [`${VALUE}\n\nStart\n\nEOF\n  ^a`, 'x:6: the state EOF cannot have rules'],
    [`${VALUE}\n\nStart\n  ^$VLAN`, 'x:4: there is no value VLAN'],
    [
      `${VALUE}\n\nStart\n  ^a$`,
      'x:4: a single $ is invalid: write $$ for the end of the line, and $NAME for a value',
    ],
    [`${VALUE}\n\nStart\n  ^(a`, 'x:4: in ^(a, a ( has no )'],
    [`${VALUE}\n\nStart\n  ^a -> Next.Rekord`, 'x:4: unknown action "Next.Rekord"'],
    [`${VALUE}\n\nStart\n  ^a -> Vlans\n  ^b`, 'x:4: there is no state Vlans'],
    [
      `${VALUE}\n\nStart\n  ^a -> Continue Start`,
      'x:4: Continue cannot have a next state: that could go on forever',
    ],
    [`${VALUE}\n\nStart\n  ^a -> Record "b"`, 'x:4: only Error can have a message'],
  ]
  for (const [text, message] of wrong)
    it(`is refused: ${message.slice(5)}`, () =>
      throws(() => readTemplate(text, 'x'), { name: 'InvalidTemplate', message }))
})
