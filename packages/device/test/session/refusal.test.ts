import { equal } from 'node:assert/strict'
import { type Device, device } from '../../src/index.ts'
import { type Box, startBox } from '../bed/box.ts'

const refusals = [
  "             ^|Unrecognized command found at '^' position.",
  '        ^|syntax error, expecting <command>.',
  '     ^|% Nobody knows these words',
  '% Bad IP address',
  '%Error: no such thing',
  'ERROR: bad',
  'unknown command',
  'Command not found',
  'Command authorization failed.',
  'Access denied',
  '-ash: foo: not found',
  '% Type "show ?" for a list of subcommands',
  'bad command name foo (line 1 column 1)',
]

/** Replies in which something else has failed. */
const outputs = [
  '  0 input errors, 0 CRC, 0 frame',
  'Invalid input packets: 3',
  'May  4 13:05:11 sw1 sshd: Permission denied',
  'ada: access denied since Monday',
  'syntax proto3',
  'Error counters are clear',
  'one|two|three|unknown command',
]

describe('without a specific driver, a reply', () => {
  let box: Box
  let host: Device
  before(async () => {
    const say = (text: string) => text.replaceAll('|', '\r\n')
    box = await startBox({
      prompt: 'sw1#',
      commands: { print: (talk, text) => talk.say(`${say(text)}\r\n`) },
    })
    host = device(`telnet://127.0.0.1:${box.port}`)
  })
  after(async () => {
    await host.close()
    await box.stop()
  })

  for (const text of refusals)
    it(`is recognised as a refusal: ${text}`, async () => equal((await host.run(`print ${text}`)).ok, false))

  for (const text of outputs)
    it(`is not mistaken for a refusal: ${text}`, async () =>
      equal((await host.run(`print ${text}`)).ok, true))
})
