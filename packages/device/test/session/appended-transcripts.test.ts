import { deepEqual, equal, match } from 'node:assert/strict'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fc } from '../../../../test/helpers/fast-check.ts'
import { freshFolder } from '../../../../test/helpers/folder.ts'
import { device } from '../../src/index.ts'
import { parseTranscript, TranscriptWriter } from '../../src/session/transcript.ts'
import { fixedScript, withScript } from '../bed/scripted.ts'

const START = Date.parse('2026-05-04T23:59:59.000Z')
const toTitle = (time: number) => `telnet://r1/common, ${new Date(time).toISOString()}, format 2`

/** Returns a session as 0.5.0 has stored it, without a final line break. Each line takes 400 ms. */
function formatSession(start: number, reply: string): string {
  let now = start
  const writer = new TranscriptWriter(() => {
    now += 400
    return `${new Date(now).toISOString().slice(11, 23)} `
  })
  const greeting = writer.title(toTitle(start)) + writer.received('r1>', true)
  return greeting + writer.typed('show\r') + writer.received(`show\r\n${reply}`, true)
}

describe('sessions that were recorded to one file', () => {
  const folder = freshFolder()
  const record = (file: string, command: string) =>
    withScript(fixedScript('r1>', { one: '1', two: '2' }), {}, ({ host }) => {
      host.record(file)
      return host(command)
    })
  const checkReplay = async (file: string) => {
    await using replayed = device(`replay://${file}`)
    deepEqual([await replayed('one'), await replayed('two')], ['1', '2'])
  }

  it('each begin on a new line, even after a recorder was killed', async () => {
    const file = join(folder(), 'transcript')
    await record(file, 'one')
    match(readFileSync(file, 'utf8'), /r1>\n$/)
    writeFileSync(file, readFileSync(file, 'utf8').trimEnd())
    await record(file, 'two')
    equal(readFileSync(file, 'utf8').match(/^=== telnet/gm)?.length, 2)
    await checkReplay(file)
  })

  it('replay if a title is joined to the line before it', async () => {
    const file = join(folder(), 'transcript')
    for (const command of ['one', 'two']) await record(file, command)
    writeFileSync(file, readFileSync(file, 'utf8').replace(/\n+(?==== telnet)/, ''))
    await checkReplay(file)
  })

  it('are split, whatever their last lines and the time between them', async () => {
    const session = fc.record({
      gap: fc.integer({ min: 2000, max: 1e9 }),
      last: fc.constantFrom('r1>', 'r1(config)# ', 'partial output', '====', '\x1b[K'),
    })
    await fc.assert(
      fc.property(fc.array(session, { minLength: 2, maxLength: 4 }), (sessions) => {
        let start = START
        const texts = sessions.map(({ gap, last }) => {
          start += gap
          return formatSession(start, last)
        })
        deepEqual(parseTranscript(texts.join('')), texts.flatMap(parseTranscript))
      }),
    )
  })

  it('are split at a prompt, even if the later session is the older one', () => {
    const texts = [formatSession(START, 'r1>'), formatSession(START - 5000, 'r1>')]
    deepEqual(parseTranscript(texts.join('')), texts.flatMap(parseTranscript))
  })

  it("are split if another recorder's empty line is joined to the prompt", () => {
    const texts = [formatSession(START, 'r1>'), formatSession(START + 5000, 'r1>')]
    deepEqual(parseTranscript(texts.join('00:00:03.000 < \n')), texts.flatMap(parseTranscript))
  })

  it('keep a title that the device has printed', () => {
    for (const before of ['', 'old.txt:', '13:05:12.345 < r1>'])
      for (const time of [START - 1e9, START]) {
        const reply = `${before}=== ${toTitle(time)}\r\nr1>`
        const sessions = parseTranscript(formatSession(START, reply))
        deepEqual([sessions.length, sessions[0]?.[1]?.received], [1, `show\r\n${reply}`])
      }
  })
})
