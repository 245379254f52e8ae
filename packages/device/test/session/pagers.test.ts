import { deepEqual, equal, rejects } from 'node:assert/strict'
import { type Device, device } from '../../src/index.ts'
import { type Box, type BoxOptions, startBox } from '../bed/box.ts'

/** Pager lines, and the text with which devices erase them. */
const pagers: readonly [line: string, removed: string][] = [
  [' --More-- ', '\b\b\b\b\b\b\b\b\b\b          \b\b\b\b\b\b\b\b\b\b'],
  ['--More--', '\r        \r'],
  ['  ---- More ----', '\x1b[16D                \x1b[16D'],
  ['<--- More --->', '\r              \r'],
  ['---(more 45%)---', '\r                \r'],
  ['--More--(12%)', '\r\x1b[K'],
  ['--- more --- [Space=next page]', '\r\x1b[K'],
  ['-- MORE --, next page: Space, next line: Enter, quit: Control-C', '\r\x1b[2K'],
  ['Press any key to continue (Q to quit)', '\r                                        \r'],
  ['--More-- or (q)uit', '\r\x1b[K'],
  ['More: <space>,  Quit: q or CTRL+Z, One line: <return> ', '\r\x1b[K'],
  ['-- [Q quit|D dump|down]', '\r\x1b[K'],
  ['lines 1-24', '\r\x1b[K'],
  ['lines 1-24/100 24%', '\r\x1b[K'],
  ['\x1b[7mPress <SPACE> for the next page or Q to quit\x1b[0m', '\r\x1b[K'],
  ['CTRL+C ESC q Quit SPACE n Next Page ENTER Next Entry a All', '\r\x1b[K'],
  ['Next page? (Space/q)', '\r\x1b[K'],
  ['<space> for next page, q to quit', '\r\x1b[K'],
  ['Page 1 of 3 - any key continues', '\r\x1b[K'],
  ['[More]', '\r\n'],
  ['Hit any key for more...', '\r\x1b[K'],
]

/** Questions that end like pager lines. */
const questions = [
  'There is more than one match. Continue? ',
  'Press any key to reboot the system ',
  'Press Enter to confirm the erase of flash: ',
  'Not enough disk space. Continue? ',
  'Delete the next page? ',
  'Is there more to delete? [yes] ',
]

describe('pager handling', () => {
  const started: { box: Box; host: Device }[] = []
  afterEach(async () => {
    for (const { box, host } of started.splice(0)) {
      await host.close()
      await box.stop()
    }
  })

  const start = async (options: Partial<BoxOptions>): Promise<{ box: Box; host: Device }> => {
    const box = await startBox({ prompt: 'sw1#', ...options })
    const host = device(`telnet://127.0.0.1:${box.port}`)
    started.push({ box, host })
    return { box, host }
  }

  for (const [line, removed] of pagers)
    it(`joins the pages at the pager prompt ${JSON.stringify(line)}`, async () => {
      const show: BoxOptions['commands'] = {
        show: async ({ ask, say }) => {
          for (const each of ['one', 'two']) {
            await ask(`${each}\r\n${line}`)
            say(removed)
          }
          say('three\r\n')
        },
      }
      const { host } = await start({ commands: show })
      equal(
        await host('show'),
        `one\n${removed === '\r\n' ? '\n' : ''}two\n${removed === '\r\n' ? '\n' : ''}three`,
      )
    })

  for (const question of questions)
    it(`does not mistake a question for a pager prompt: ${question}`, async () => {
      const { box, host } = await start({})
      await rejects(host(`ask ${question}`, { timeout: 400 }), { name: 'Timeout' })
      deepEqual(box.typed, ['', `ask ${question}`])
    })
})
