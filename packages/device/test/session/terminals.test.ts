import { equal } from 'node:assert/strict'
import { type Device, device } from '../../src/index.ts'
import { type Box, type BoxOptions, type CommandContext, startBox } from '../bed/box.ts'

const VERSION = 'Version 1\n a\tb  \nnot a prompt>'

/** Unusual terminal behaviours of devices. */
const quirks: readonly [name: string, options: Partial<BoxOptions>][] = [
  [
    'a banner with prompts in it',
    { greet: async ({ say }) => say('\r\nsw1#\r\nlogin as sw1> or sw1#\r\n% denied $ \r\n') },
  ],
  ['no echo', { echo: false }],
  ['output in small chunks', { pieces: 3 }],
  [
    'output one character at a time',
    { pieces: 1, prompt: '\x1b]0;sw1\x07\x1b[1;32m[admin@sw1]\x1b[0m /ip> ' },
  ],
  ['non-ASCII characters', { pieces: 1, prompt: '➜ schöner-switch ❯ ' }],
  ['a prompt of two lines', { prompt: '\r\n~/src on main [!?]\r\n❯ ' }],
  ['a git branch in the prompt', { prompt: 'ada@sw1 ~/src (main *)> ' }],
  [
    'a clock in the prompt',
    { prompt: (count) => `[13:0${count % 10}:${10 + (count % 50)}.${count * 7}] sw1> ` },
  ],
  ['a clock at the right margin', { prompt: (count) => `sw1> \x1b[60C13:00:${10 + count}\x1b[68D` }],
  ['a right-aligned prompt segment', { prompt: '\r\x1b[0m\x1b[Jsw1> \x1b[K\x1b[52C~/here\x1b[58D' }],
  ['a marker for a missing final newline', { prompt: `\x1b[7m%\x1b[0m${' '.repeat(79)}\r \r\rsw1> \x1b[K` }],
  ['a cursor position query', { prompt: '\x1b[6nsw1> ' }],
  ['a tab after the prompt', { prompt: 'sw1>\t' }],
  ['a single-character prompt', { prompt: '#' }],
  [
    'a line with a clock before the prompt',
    { prompt: (count) => `\r\nMon 13:0${count % 10}:1${count % 7}\r\nsw1#` },
  ],
  ['a prompt that ends like a question', { prompt: 'sw1: ' }],
  ['a menu prompt', { prompt: 'Command: ' }],
  ['a prompt without a closing symbol', { prompt: 'my switch ready ' }],
  [
    'a console that waits for a key',
    { greet: async ({ ask }) => void (await ask('Press RETURN to get started.\r\n')) },
  ],
  ['extra carriage returns before line breaks', { prompt: '\r\r\nsw1> ' }],
]

describe('a session works on a device with', () => {
  const started: { box: Box; host: Device }[] = []
  afterEach(async () => {
    for (const { box, host } of started.splice(0)) {
      await host.close()
      await box.stop()
    }
  })

  const start = async (options: Partial<BoxOptions>): Promise<Device> => {
    const box = await startBox({ prompt: 'sw1#', ...options })
    const host = device(`telnet://127.0.0.1:${box.port}`)
    started.push({ box, host })
    return host
  }

  for (const [name, options] of quirks)
    it(name, async () => {
      const host = await start(options)
      equal(await host('version'), VERSION)
      equal(await host('log'), '')
      equal(await host('page'), 'one\ntwo\nthree')
      equal(await host('version'), VERSION)
    })

  for (const text of ['abc', '42', 'a\r\nb >', 'see sw1#x'])
    it(`an output without a line break at its end: ${JSON.stringify(text)}`, async () => {
      for (const prompt of ['sw1#', '\r\n*A:ny-r1# ']) {
        const host = await start({ prompt, commands: { show: ({ say }) => say(text) } })
        equal(await host('show'), text.replace('\r', ''))
        equal(await host('version'), VERSION)
      }
    })

  it('an echo that redraws the prompt after each character', async () => {
    const prompt = '[admin@sw1] > '
    const letters = ['p', 'pr', 'pri', 'prin', 'print'].map((typed) => `\r${prompt}${typed}`).join('')
    const commands: BoxOptions['commands'] = { print: ({ say }) => say(`${letters}\r\none\r\n`) }
    const host = await start({ prompt, echo: false, commands })
    equal(await host('print'), 'one')
  })

  it('a reply that arrives while this process is blocked for longer than the timeout', async () => {
    const show = ({ say }: CommandContext) => {
      say('up\r\n')
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 100)
    }
    const host = await start({ commands: { show } })
    equal(await host('show', { timeout: 50 }), 'up')
  })

  it('periodic BEL characters as a keepalive', async () => {
    const bells: NodeJS.Timeout[] = []
    const host = await start({
      greet: async ({ say }) => void bells.push(setInterval(() => say('\x07'), 1)),
    })
    try {
      equal(await host('version'), VERSION)
    } finally {
      for (const each of bells) clearInterval(each)
    }
  })
})
