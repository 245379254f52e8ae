import { deepEqual, equal, throws } from 'node:assert/strict'
import { parseTranscript, TranscriptWriter } from '../../src/session/transcript.ts'

const received = [
  '\r\nUser: ',
  'ada\r\nr1> ',
  'a\r\r\nb\nc\n\r\n\\c \x1b[31mred\x1b[0m\b \x9b\tx\r\n',
  'r1> \\',
  'r1#\r',
]
const typed = ['ada\r', '\r', ' ', 'echo \\c\r', '\x03']

describe('a transcript', () => {
  it('contains everything that was typed and received, regardless of chunk boundaries', () => {
    for (const size of [1, 2, 3, 100]) {
      const writer = new TranscriptWriter(() => '13:05:12.345 ')
      let text = writer.title('telnet://r1, now')
      for (const [index, all] of received.entries()) {
        for (let at = 0; at < all.length; at += size) text += writer.received(all.slice(at, at + size), true)
        text += writer.typed(typed[index] ?? '')
      }
      text += writer.received('bye\r\n', true) + writer.ended()
      const steps = [...received, 'bye\r\n'].map((each, index) => ({
        typed: typed[index - 1] ?? null,
        received: each,
        later: '',
        isLast: index === received.length,
      }))
      deepEqual(parseTranscript(text), [steps])
    }
  })

  it('is human-readable', () => {
    const writer = new TranscriptWriter(() => '13:05:12.345 ')
    const text = [
      writer.title('telnet://r1, now'),
      writer.received('\r\nr1> ', true),
      writer.typed('show clock\r'),
      writer.received('show clock\r\n12:00\r\nr1> ', true),
      writer.received('\r\nlink up\r\n', false),
      writer.typed('exit\r'),
      writer.ended(),
    ]
    equal(
      text.join(''),
      `=== telnet://r1, now
13:05:12.345 < 
13:05:12.345 < r1> 
13:05:12.345 > show clock
13:05:12.345 < show clock
13:05:12.345 < 12:00
13:05:12.345 < r1> 
13:05:12.345 * 
13:05:12.345 * link up
13:05:12.345 * 
13:05:12.345 > exit
=== ended by the device
`,
    )
  })

  it('can be handwritten, with comments and without times or titles', () => {
    deepEqual(parseTranscript('# a comment\n\n< hello\n< r1>\n>\n<\n< r1>\n'), [
      [
        { typed: null, received: 'hello\r\nr1>', later: '', isLast: false },
        { typed: '\r', received: '\r\nr1>', later: '', isLast: false },
      ],
    ])
  })

  it('with a syntax error is rejected with the line number', () => {
    throws(() => parseTranscript('< a\nb\n'), { name: 'SyntaxError', message: /^line 2 does not begin with/ })
    throws(() => parseTranscript('< a\n< C:\\Users\n'), { message: /^line 2 has \\U\. Write \\\\/ })
  })
})
