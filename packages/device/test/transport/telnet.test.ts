import { deepEqual, equal, rejects } from 'node:assert/strict'
import { describeWith } from '../../../../test/helpers/describe-with.ts'
import { freePort } from '../../../../test/helpers/port.ts'
import { device, secret } from '../../src/index.ts'
import { TelnetDecoder } from '../../src/transport/telnet-options.ts'
import { hasProgram } from '../bed/programs.ts'
import { HAS_GNU_TELNETD, HAS_TELNETD, startTelnetd } from '../bed/telnetd.ts'

/** The received bytes, their text, and the expected reply. */
const negotiations: readonly [string, number[], string, number[]][] = [
  ['accepts WILL ECHO', [255, 251, 1, 97], 'a', [255, 253, 1]],
  ['accepts DO BINARY', [255, 253, 0], '', [255, 251, 0]],
  ['declines WILL for an unknown option', [255, 251, 5], '', [255, 254, 5]],
  ['declines DO for an unknown option', [97, 255, 253, 33, 98], 'ab', [255, 252, 33]],
  [
    'reports the terminal type',
    [255, 250, 24, 1, 255, 240],
    '',
    [255, 250, 24, 0, 100, 117, 109, 98, 255, 240],
  ],
  ['reports the window size', [255, 253, 31], '', [255, 251, 31, 255, 250, 31, 1, 254, 0, 200, 255, 240]],
  ['acknowledges a repeated WILL only once', [255, 251, 1, 255, 251, 1], '', [255, 253, 1]],
  [
    'lets an option be turned off and on again',
    [255, 251, 1, 255, 252, 1, 255, 251, 1],
    '',
    [255, 253, 1, 255, 254, 1, 255, 253, 1],
  ],
  [
    'acknowledges a repeated DONT only once',
    [255, 253, 3, 255, 254, 3, 255, 254, 3],
    '',
    [255, 251, 3, 255, 252, 3],
  ],
  [
    'does not end a subnegotiation at an escaped IAC',
    [255, 250, 99, 255, 255, 240, 97, 255, 240, 98],
    'b',
    [],
  ],
  ['decodes an escaped IAC as the byte 255', [255, 255], '\xff', []],
]

describe('TelnetDecoder, with chunks of any size,', () => {
  for (const [name, input, text, reply] of negotiations)
    it(name, () => {
      for (const size of [1, 2, input.length]) {
        const decoder = new TelnetDecoder()
        const pieces = Array.from({ length: Math.ceil(input.length / size) }, (_, index) =>
          decoder.decode(Buffer.from(input.slice(index * size, (index + 1) * size))),
        )
        equal(Buffer.concat(pieces.map((each) => each.text)).toString('latin1'), text)
        deepEqual([...Buffer.concat(pieces.map((each) => each.reply))], reply)
      }
    })
})

describeWith('busybox telnetd', HAS_TELNETD && hasProgram('busybox sh'), 'telnet', () => {
  it('logs in, and runs commands in a shell', async () => {
    const server = await startTelnetd()
    const host = device(`telnet://ada:lovelace@127.0.0.1:${server.port}`)
    const wrong = device(`telnet://ada:wrong@127.0.0.1:${server.port}`)
    try {
      equal(await host('echo a'), 'a')
      equal((await host.run('sh -c "exit 42"')).status, 42)
      await rejects(wrong('id'), { name: 'AuthenticationFailed', hop: `ada@127.0.0.1:${server.port}` })
    } finally {
      await Promise.all([host.close(), wrong.close()])
      await server.stop()
    }
  })

  it('works with a server that starts a shell without a login', async () => {
    const server = await startTelnetd('#!/bin/sh\nexec busybox sh\n')
    const host = device(`telnet://127.0.0.1:${server.port}`)
    try {
      equal(await host('echo a'), 'a')
      equal((await host.run(`echo ${'a b '.repeat(100)}`)).text, 'a b '.repeat(100).trim())
    } finally {
      await host.close()
      await server.stop()
    }
  })

  it('reports a refused connection', async () => {
    await rejects(device(`telnet://127.0.0.1:${await freePort('tcp')}`)('id'), { name: 'ConnectionRefused' })
  })
})

describeWith('GNU telnetd', HAS_GNU_TELNETD, 'telnet in binary mode', () => {
  for (const [encoding, text, shell] of [
    ['utf-8', 'café-ü-上', 'bash --norc'],
    ['latin1', 'café-ÿ', 'sh'],
  ] as const)
    it(`types passwords, commands and answers unchanged in ${encoding}`, async () => {
      const hex = Buffer.from(`${text}\n`, encoding).toString('hex')
      const dump = `head -n 1 | od -An -tx1 | tr -d ' \\n'`
      const login = `#!/bin/sh\nprintf 'Password: '\n[ "$(${dump})" = 21${hex} ] && HISTFILE= exec ${shell}\n`
      const server = await startTelnetd(login, 'gnu')
      try {
        await using host = device({
          url: `telnet://127.0.0.1:${server.port}`,
          password: secret(`!${text}`),
          encoding,
        })
        equal(await host(`echo ${text} | ${dump}`), hex)
        const reply = await host(`printf 'Name? '; ${dump}`, { answers: [[/^Name\? $/, text]] })
        equal(reply.split('\n').at(-1), hex)
      } finally {
        await server.stop()
      }
    })
})
